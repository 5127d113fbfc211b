#!/bin/sh
# review.sh BASE: judges the working tree against the commit BASE, and writes review.md for the reviewers.
set -u

# Lines at the margin become paragraphs, a finding gets a list, and all else that is indented stays as it is.
as_markdown() {
  awk '
    /^[^ ]/ { finding = /(^|: )(error|warning): /; print "\n" (finding ? "**" $0 "**" : $0) "\n"; next }
    NF { print (finding ? "-" substr($0, 2) : "  " $0) }
  '
}

rm -f plan.json review.html
pointsman plan --from "git:$1" --to . --own-fleets --strict -o plan.json >plan.txt 2>&1
code=$?
{
  [ "$code" = 0 ] || echo "# This change does not pass"
  if [ -f plan.json ]; then
    # What only `--strict` refuses has a plan, and so a report.
    grep '^Refused' plan.txt | as_markdown
    pointsman report --plan plan.json -o review.html
    pointsman report --plan plan.json
  else
    grep -v '^Taken' plan.txt | as_markdown
  fi
} >review.md
cat plan.txt
exit "$code"
