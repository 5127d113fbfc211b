#!/bin/sh
# review.sh BASE [OPTION...]: checks the working tree against the commit BASE, and writes review.md for the reviewers.
# The options go to `pointsman plan`.
set -u
base=$1
shift

# Joins wrapped lines. Those at the margin become paragraphs, and the labelled lines below them a list.
# Values in backticks become code, and nothing else becomes markup.
as_markdown() {
  awk '
    function escape(prose) { gsub(/[][\\`*_<>~&$]/, "\\\\&", prose); return prose }
    function start(next_mark, next_text) {
      printf "%s", mark
      for (; match(text, /`[^`]+`/); text = substr(text, RSTART + RLENGTH))
        printf "%s%s", escape(substr(text, 1, RSTART - 1)), substr(text, RSTART, RLENGTH)
      printf "%s", escape(text)
      mark = next_mark; text = next_text
    }
    /^[^ ]/ { start("\n\n", $0); next }
    sub(/^  - /, "") || /^  [A-Z][a-z]*: / { sub(/^ +/, ""); sub(/: +/, ": "); start("\n- ", $0); next }
    sub(/^ +/, "") { text = text " " $0 }
    END { start(); print "\n" }
  '
}

# What the plan harms or leaves out, the worst first, from the head of its report.
list_harms() {
  printf '%s\n' "$report" | awk '
    /^## / { exit }
    /^- \*\*(Accepted|No longer reachable|Not covered|Interrupts)\*\*/ { if (!count++) print ""; print }
  '
}

# Drops the paths that were read through another file. A plan lists the unread ones, except in hidden folders and
# packages. A refusal shows only that the files which it cites were read.
drop_included() {
  node -e '
    const fs = require("fs"), read = (file) => fs.readFileSync(file, "utf8");
    const unread = fs.existsSync("plan.json") && (JSON.parse(read("plan.json")).unreadFiles ?? { count: 0, paths: [] });
    const cited = read("plan.txt").match(/[^\s(`]+(?=:\d+\b)/g) ?? [];
    for (const path of read(0).split("\n").filter(Boolean)) {
      const isCovered = unread && unread.count === unread.paths.length && !/(^|\/)(node_modules|\.[^/]+)\//.test(path);
      if (isCovered ? unread.paths.includes(path.normalize()) : !cited.includes(path)) console.log(path);
    }
  '
}

# The changed files of which the fleet file names neither the path nor a folder above it.
list_unnamed() {
  { git -c core.quotePath=false diff --relative --name-only --diff-filter=d "$base" -- &&
    git -c core.quotePath=false ls-files --others --exclude-standard; } 2>/dev/null | drop_included |
    awk -v made="$made" '
      BEGIN {
        for (n = split(made, words); n > 0; n--) named[words[n]] = 1
        while ((getline line <"pointsman.yaml") > 0) {
          sub(/(^|[ \t])#.*/, "", line)
          gsub(/[][{},"\047\r]/, " ", line)
          for (n = split(line, words); n > 0; n--) { gsub(/^\.\/|\/$/, "", words[n]); named[words[n]] = 1 }
        }
      }
      /^(pointsman\.yaml|\.pointsman-init\.json|plan\.(json|txt)|review\.(md|html))$/ { next }
      {
        path = $0
        do if (path in named) next; while (sub(/\/[^\/]*$/, "", path))
        # k3s and systemd read the drop-ins of a file with it.
        path = $0
        if ((sub(/\.d\/[^\/]*\.ya?ml$/, "", path) && path ~ /\.ya?ml$/ && path in named) ||
          (sub(/\.service\.d\/[^\/]*\.conf$/, ".service", path) && path in named)) next
        if (!count++) print "\nChanged, but not listed in `pointsman.yaml`. They are checked only if a listed file includes them:\n"
        if (count <= 20) print "- `" $0 "`"
      }
      END { if (count > 20) print "- and " count - 20 " more" }
    '
}

# A commit that is not there is a mistake of the job, and no fault of the base.
is_base_unreadable() {
  git rev-parse -q --verify "$base^{commit}" >/dev/null || return 1
  pointsman plan --from "git:$base" --to "git:$base" --fleet "$fleet" $own >/dev/null 2>&1
  case $? in 9 | 64) return 0 ;; *) return 1 ;; esac
}

# The hosts' names and config files in a fleet file that `init` wrote.
hosts_of() {
  awk '/^segments:/ { exit } /^  [^ #]/ { host = $1 } /^      - / { print host, $0 }' "$1"
}

# list_found JSON: the hosts in use, and what `init --json` skipped. If it fails, it prints its own message.
list_found() {
  [ ! -f pointsman.yaml ] || awk -F: '
    /^[a-z]/ { section = $1 }
    section == "hosts" && /^  [^ #]/ { names = names (names ? "," : "") substr($1, 2) }
    END { if (names) print "Guessed hosts:" names }
  ' pointsman.yaml
  printf %s "$1" | node -e '
    const { skipped = [] } = JSON.parse(require("fs").readFileSync(0, "utf8") || "{}");
    for (const { path, system, reason } of skipped) console.log(`Skipped (${reason}): ${system ?? path}`);
  '
}

# The hosts and rules that `init` has left out, although they may be in use.
warn_of_skipped() {
  [ ! -f .pointsman-init.json ] || node -e '
    const why = {
      "same-address": "shares an address or gateway with", "no-address": "gives no interface an address",
      unreadable: "has errors", firewall: "has firewall rules",
    };
    for (const { path, system = path, reason, other } of require("./.pointsman-init.json").skipped ?? [])
      if (why[reason]) console.log(`\nWarning: \`${system}\` ${why[reason]}${other ? ` \`${other}\`` : ""}, and is not checked.`);
  '
}

# Guesses the fleet from the base. Guesses from the new files would take a wrong gateway or subnet for new wiring, so
# they are used only if hosts or their files were added or removed.
guess_fleet() {
  scratch=$(mktemp -d) || exit
  made="$made pointsman.yaml"
  for file in .pointsman-init.json change.example.yaml; do [ -e "$file" ] || made="$made $file"; done
  copy=$scratch/${PWD##*/} # `init` may name a host after the directory
  mkdir -p "$copy" && git archive "$base" | tar -x -C "$copy"
  if (cd "$copy" && pointsman init --files >/dev/null 2>&1); then
    cp "$copy/pointsman.yaml" "$copy/.pointsman-init.json" . && cp pointsman.yaml "$fleet"
  fi
  guessed=$(pointsman init --files --json)
  case $made in *change.example.yaml) rm -f change.example.yaml ;; esac
  if [ -f "$fleet" ] && [ "$(hosts_of "$fleet")" = "$(hosts_of pointsman.yaml)" ]; then cp "$fleet" pointsman.yaml; fi
  found=$(list_found "$guessed")
}

fleet=pointsman.yaml own=--own-fleets found= made=
if git rev-parse -q --verify "$base^{commit}" >/dev/null && ! git cat-file -e "$base:./pointsman.yaml" 2>/dev/null; then
  fleet=.pointsman-base.yaml own= made=.pointsman-base.yaml scratch=
  trap 'rm -rf ${scratch:+"$scratch"} $made' EXIT
  trap 'exit 130' INT TERM
  if [ -e pointsman.yaml ]; then cp pointsman.yaml "$fleet"; else guess_fleet; fi
fi

# `plan` lists the files that differ and were not read, so the results are not there while it runs.
rm -f plan.json plan.txt review.html review.md
said=$(pointsman plan --from "git:$base" --to . --fleet "$fleet" ${own:---to-fleet pointsman.yaml} --strict "$@" -o plan.json 2>&1)
code=$?
# The temporary fleet file is gone before anyone could use it.
printf '%s\n' "$said" |
  sed 's/pointsman apply .*\.pointsman-base\.yaml.*/To apply it, run `pointsman init` on the base commit and plan again./' >plan.txt
if { [ "$code" = 9 ] || [ "$code" = 64 ]; } && is_base_unreadable; then
  fault=$(awk '/^ *(Next|See):/ { exit } 1' plan.txt)
  echo "The base \`$base\` cannot be read, so no change is planned or proved. Only the new files are checked:" >plan.txt
  pointsman check --fleet pointsman.yaml >>plan.txt 2>&1
  code=$?
  printf '\nWhat is wrong with the base:\n%s\n' "$fault" >>plan.txt
fi
unnamed=$(list_unnamed; warn_of_skipped)
report=$([ ! -f plan.json ] || pointsman report --plan plan.json)
{
  if [ "$code" = 0 ]; then printf '%s\n' "${report:-# This change was checked, but not planned}" | sed -n 1p; else echo "# This change does not pass"; fi
  # What only `--strict` refuses has a plan, and so a report.
  [ "$code" = 0 ] || list_harms
  [ ! -f plan.json ] || awk '!/^ / { refused = /^Refused/ } refused' plan.txt | as_markdown
  [ -z "$unnamed" ] || printf '%s\n\n' "$unnamed"
  if [ -f plan.json ]; then
    pointsman report --plan plan.json -o review.html
    # Its verdict is that of the proof alone, and would read as a pass.
    [ "$code" = 0 ] || printf '%s\n\n' '<details><summary>The refused plan. Its proof does not cover the reasons above.</summary>'
    printf '%s\n' "$report" | awk '/^## / { long = /^## (Network|Connectivity by phase|Traces)$/ } NR > 1 && !long'
    printf '\n%s\n' 'The full report, with the network and every flow, is `review.html`.'
    [ "$code" = 0 ] || printf '\n%s\n' '</details>'
  else
    as_markdown <plan.txt
  fi
  [ -z "$found" ] || printf '\n## The guessed fleet\n\n```text\n%s\n```\n' "$found"
} >review.md
[ -z "$found" ] || printf '%s\n\n' "$found"
cat plan.txt
[ -z "$unnamed" ] || printf '%s\n' "$unnamed"
exit "$code"
