const HEX = "[0-9a-f]";
const PART = String.raw`[\p{L}\p{N}_.@+~%-]`;
const ENDINGS =
  "com|net|org|io|dev|app|cloud|info|xyz|me|co|eu|de|nl|fr|it|uk|ch|at|us|ca|cn|ru|jp|lan|local|localdomain|home|internal|intern|corp|arpa|box|example|test";

/** What can be told from its shape, the more special first. Each begins at the start of a word, so no text is searched more than a few times. */
export const SHAPES = {
  url: String.raw`(?<![a-z])[a-z][a-z0-9+]{1,15}://[^\s"'\x60<>)]+`,
  /** Also as the kernel logs two of them in a row, as switches write them, and in the name of a link. */
  mac: String.raw`(?<![\p{L}\p{N}])(?:${HEX}{2}(?::${HEX}{2}){5,}|${HEX}{2}(?:-${HEX}{2}){5}|${HEX}{4}(?:\.${HEX}{4}){2})(?!${HEX})|(?<=enx|wlx)${HEX}{12}`,
  ipv6: String.raw`(?<![\p{L}\p{N}])(?:${HEX}{0,4}:){2,8}(?:\d{1,3}(?:\.\d{1,3}){3}|${HEX}{0,4})(?:/\d{1,3})?(?![\p{L}\p{N}])`,
  ipv4: String.raw`(?<!\d)\d{1,3}(?:\.\d{1,3}){3}(?:/\d{1,2})?(?!\d)`,
  path: [
    String.raw`(?<![\p{L}\p{N}])[a-z]:\\[^\s"'\x60]+`,
    String.raw`(?<!${PART}|/)(?:~|\.{1,2})?(?!/(?:proc|sys|dev)/|/\d{1,3}(?!${PART}{2}|/))(?:/${PART}+)+`,
    String.raw`(?<!${PART}|/)(?!\d+\.\d)${PART}+(?:/${PART}+)+(?<=\.[a-z][a-z0-9]{1,6})`,
    String.raw`(?<=\x60)(?!\d+\.\d)${PART}+(?:/${PART}*)+(?=\x60)`,
  ].join("|"),
  /** Links are written `eth0@if5`, and units `getty@tty1.service`. */
  login: String.raw`(?<!${PART})[\p{L}_][\p{L}\p{N}_.+-]*@(?!if\d|NONE|(?:eth|en|bond|br)[\w.-]*[:\s])`,
  domain: String.raw`(?<![\p{L}\p{N}_.-])(?:[\p{L}\p{N}-]+\.)+(?:${ENDINGS})(?![\p{L}\p{N}_-]|\.[\p{L}\p{N}])`,
} as const;

/** Words of `ip` and of the report itself, which tell nothing of anybody: as names they are replaced only where they stand alone. */
export const COMMON: ReadonlySet<string> = new Set(
  "a default main local lan wan home root host hosts node nodes router server agent gateway switch cluster fleet network net test lab operator pod pods k3s etcd plan run watch".split(
    " ",
  ),
);
