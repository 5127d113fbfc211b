#!/bin/sh
# review.sh BASE: judges the working tree against the commit BASE, and writes review.md for the reviewers.
set -u
pointsman plan --from "git:$1" --to . --own-fleets --strict -o plan.json >plan.txt 2>&1
code=$?
if [ "$code" = 0 ]; then
  pointsman report --plan plan.json -o review.md -o review.html
else
  sed 's/^/    /' plan.txt >review.md
fi
cat plan.txt
exit "$code"
