import {
  FILE_NAMINGS,
  HOST_SOURCES,
  LINK_PATTERNS,
  MAX_CONTEXT,
  MOUNT_PATTERNS,
  NAMING_BASES,
  PATTERNS,
} from "#formats/pins/index.js";

/** Limits on bytes read and statements printed, per file or kubectl response. */
const LIMITS = { fileBytes: 4 * 2 ** 20, answerBytes: 64 * 2 ** 20, statements: 10_000 };

const NAMINGS = FILE_NAMINGS.map(
  ({ from, keys, to }) =>
    `  if (source == "${HOST_SOURCES.indexOf(from)}" && first ~ /^(${keys})$/) return nameFiles(${HOST_SOURCES.indexOf(to)}, first, after)`,
);

const BASES = NAMING_BASES.flatMap(({ from, key }) =>
  key === undefined
    ? []
    : `  if (source == "${HOST_SOURCES.indexOf(from)}" && first == "${key}" && pathIn(after) ~ "^/") print "base " source " " pathIn(after)`,
);

const LOOKS_BESIDE = NAMING_BASES.flatMap(({ from, directory }) =>
  directory === "." ? HOST_SOURCES.indexOf(from) : [],
);

/** The `file` of a logging channel is BIND's log. After its directory, `conf-dir` lists endings: `*.conf` to read, or `.bak` to skip. */
const FOLLOW = `
function pathIn(text) {
  gsub(/["\\047]/, "", text); sub(/^[ =:]+/, "", text); sub(/[ }]+$/, "", text); sub("^([.]/)+", "", text)
  return text
}
function nameFiles(to, first, path,  parts, count, at, skipped, wanted, folder) {
  path = pathIn(path); skipped = ","
  if (first == "conf-dir") { count = split(path, parts, / *, */); path = parts[1]; sub("/+$", "", path) }
  if (path == "") return
  if (path !~ "^/" && source ~ /^(${LOOKS_BESIDE.join("|")})$/) { folder = place; sub("[^/]*$", "", folder); path = folder path }
  if (path !~ "^/") path = source " " path
  for (at = 2; at <= count; at++) if (parts[at] ~ /^[.][^ ]+$/) skipped = skipped parts[at] ","
  for (at = 2; at <= count; at++) if (parts[at] ~ /^[*]./) { wanted = 1; print "names " to " " skipped " " path "/" parts[at] }
  if (!wanted) print "names " to " " skipped " " path
  printed++
}
function follow(first) {
  if (first == "zone" || first == "channel") block = first
  if (first == "file" && block == "channel") return
${[...BASES, ...NAMINGS].join("\n")}
}`;

/** `scanText` in awk, compatible with mawk, gawk and busybox. In a stream, a line starting with byte 1 names the object that follows. */
const PROGRAM = `${FOLLOW}
function uncommented(rest,  kept, at) {
  for (kept = ""; ; kept = kept ";") {
    if (open) { if (!(at = index(rest, "*/"))) return kept; rest = substr(rest, at + 2); open = 0 }
    if (comment == "" || !match(rest, comment)) return kept rest
    kept = kept substr(rest, 1, RSTART - 1)
    if (!(open = substr(rest, RSTART + RLENGTH - 1, 1) == "*")) return kept
    rest = substr(rest, RSTART + RLENGTH)
  }
}
function word(text) {
  sub(beforeWord, "", text); after = ""
  if (!match(text, "^" wordPattern)) return ""
  after = substr(text, RLENGTH + 1); return substr(text, 1, RLENGTH)
}
function links(text, around,  words, count, at, one, found) {
  if (text ~ /${LINK_PATTERNS.tuning}/) return ""
  count = split(text, words, /${LINK_PATTERNS.between}/)
  for (at = 1; at <= count; at++) {
    one = words[at]; sub(/${LINK_PATTERNS.wildcard}/, "*", one)
    if (!(one in own) && one !~ /${LINK_PATTERNS.usual}/) continue
    if (one ~ /[0-9]/ || tolower(around) ~ /${LINK_PATTERNS.context}/) found = found " %" one
  }
  if (found != "" && match(around, /${LINK_PATTERNS.vlans}/)) { one = substr(around, RSTART, RLENGTH); sub(/.*=/, " #", one); found = found one }
  if (found != "" && match(around, /${LINK_PATTERNS.mtu}/)) { one = substr(around, RSTART, RLENGTH); sub(/.*=/, " =", one); found = found one }
  return found
}
function readLinks(table,  name, size) {
  while ((getline name < table) > 0) {
    if (!sub(/:.*/, "", name)) continue
    sub(/^ */, "", name)
    if (name == "lo") continue
    own[name] = 1
    for (size = length(name); size > 0; size--) own[substr(name, 1, size) "*"] = 1
  }
}
function mountPort(text) {
  if (text ~ ${JSON.stringify(MOUNT_PATTERNS.otherPort)}) return ""
${MOUNT_PATTERNS.ports.map(([port, pattern]) => `  if (text ~ ${JSON.stringify(pattern)}) return " @${port}"`).join("\n")}
  return ""
}
function statement(text, line,  first, second, found, one, whole, named) {
  first = word(text); follow(first)
  if (first != "" && first ~ known) key = first
  else if (first != "" && after ~ afterKey && first !~ through) { second = word(after); key = first ~ lead && second ~ known ? second : "" }
  if (first ~ secret) return
  found = links(text, key " " (line == "" ? text : line))
  for (whole = text = " " text " "; match(text, address); ) {
    one = substr(text, RSTART + 1, RLENGTH - 1); text = substr(text, RSTART + RLENGTH)
    if (text ~ goesOn) continue
    if (match(text, extent)) { one = one substr(text, 1, RLENGTH - 1); text = substr(text, RLENGTH) }
    if (one ~ nobody) continue
    found = found " " one; named = 1
    if (match(text, port)) { one = substr(text, 1, RLENGTH); sub(/.*:/, " @", one); found = found one }
  }
  if (found == "") return
  if (named && found !~ /@/) found = found mountPort(whole)
  if (head != "") print head
  head = ""; printed++; print "at " number " " (key == "" ? "-" : key) found
}
function take(line,  parts, count, at, short) {
  number++; bytes += length(line) + 1
  if (length(line) > 4096 && line !~ address && line !~ /interface|iface|INTERFACE|IFACE/) return
  gsub(/[\\t\\r]/, " ", line); line = uncommented(line)
  short = length(line) > ${MAX_CONTEXT} ? "" : line
  gsub(jsonKey, ";&", line)
  count = split(line, parts, /[;{]/)
  for (at = 1; at <= count && printed < ${LIMITS.statements}; at++) statement(parts[at], short)
}
function over(most) {
  if (bytes <= most && printed < ${LIMITS.statements}) return 0
  print "unread large " place; return 1
}
BEGIN {
${Object.entries(PATTERNS)
  .map(([name, pattern]) => `  ${name === "word" ? "wordPattern" : name} = ${JSON.stringify(pattern)}`)
  .join("\n")}
  known = "^(" (keys == "" ? " " : keys) ")$"; through = "^(value|" (through == "" ? "value" : through) ")$"
  readLinks(ENVIRON["root"] "/proc/net/dev")
  for (file = 1; file < ARGC; file++) {
    place = substr(ARGV[file], length(ENVIRON["root"]) + 1); head = "file " source " " place
    key = block = ""; open = number = bytes = printed = 0
    while ((got = getline line < ARGV[file]) > 0 && !over(${LIMITS.fileBytes})) take(line)
    if (got < 0) print "unread failed " place
    close(ARGV[file])
  }
  place = source
  if (ARGC == 1) while ((getline line) > 0 && !over(${LIMITS.answerBytes})) {
    if (line == "\\001failed") print "unread failed " place
    else if (substr(line, 1, 1) == "\\001" && line ~ /^.[A-Za-z0-9]+ [^ ]+$/) { head = "object " substr(line, 2); key = "" }
    else take(line)
  }
}
`;

/**
 * Defines `scan SOURCE COMMENT KEYS THROUGH [FILE...]`. It prints `file SOURCE PATH` or `object KIND NAME`, and below it `at LINE KEY ADDRESS...`
 * for each statement with addresses or interfaces, the latter as `%NAME`, a guest's VLANs as `#LIST`, its MTU as `=NUMBER` and a port as `@NUMBER`;
 * `unread WHY PLACE` for what it did not read to the end; and `names SOURCE ,ENDING,... PATH` for files that a setting names, with
 * the endings to skip among them. A relative `PATH` follows the index of its own source, for which `base SOURCE PATH` may name a directory.
 * Nothing else of a text is printed.
 */
export const SCAN = `
scan() {
  source=$1 comment=$2 keys=$3 through=$4; shift 4
  awk -v "source=$source" -v "comment=$comment" -v "keys=$keys" -v "through=$through" '${PROGRAM}' "$@" 2>/dev/null ||
    printf 'unread failed %s\\n' "\${1:-$source}"
}
`;
