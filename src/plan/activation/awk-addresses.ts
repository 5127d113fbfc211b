/**
 * Defines `key` for awk, whose numbers are too small for IPv6. It writes an address as a letter for its family and five digits for each
 * group, so keys compare as addresses do, whatever their spelling. Any other word is its own key.
 */
export const AWK_KEY = [
  "function key(ip, g, n, i, j, v, zeros, all) {",
  'if (ip ~ /^[0-9.]+$/ && split(ip, g, ".") == 4) return sprintf("a%05d%05d%05d%05d", g[1], g[2], g[3], g[4]);',
  'if (ip ~ /[^0-9a-fA-F:]/ || (n = split(tolower(ip), g, ":")) < 3) return ip;',
  'for (i = 1; i <= n; i++) zeros -= g[i] != "";',
  'for (i = 1; i <= n; i++) if (g[i] == "") { for (; zeros > -8; zeros--) all = all "00000" } else {',
  'for (v = j = 0; j++ < length(g[i]);) v = v * 16 + index("123456789abcdef", substr(g[i], j, 1)); all = all sprintf("%05d", v) }',
  'return "b" all }',
].join(" ");

/** Defines `add`, which needs `key`: the sum of two addresses of one family, as RFC 5952 writes it. It wraps around at the end. */
export const AWK_ADD = [
  "function add(a, b, size, i, v, all, run) { size = a ~ /:/ ? 65536 : 256; a = key(a); b = key(b);",
  'for (i = length(a) - 4; i > 0; i -= 5) { v = int(v / size) + substr(a, i, 5) + substr(b, i, 5); all = sprintf(size == 256 ? "%d." : "%x:", v % size) all }',
  'for (run = ":0:0:0:0:0:0:0:"; run != ":0:" && !sub(run, "::", all);) run = substr(run, 3);',
  "return all ~ /::$/ ? all : substr(all, 1, length(all) - 1) }",
].join(" ");
