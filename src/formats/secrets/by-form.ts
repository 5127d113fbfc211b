import { findByName } from "./by-name.js";
import { findInMounts } from "./in-mounts.js";
import { isPlain } from "./names.js";
import { matchesOf, type Span } from "./spans.js";

/** Secrets that are recognisable without a name. Each is the first group of its pattern, and each pattern starts only once per word. */
const FORMS = [
  /(-----BEGIN (?![A-Z ]{0,20}(?:CERTIFICATE|PUBLIC))[^-\n]{1,60}-----[\w\s+/=\\:,-]*?(?:-----END [^-\n]{1,60}-----|(?![\w\s+/=\\:,-])))/dg,
  // k3s, kubeadm, crypt(5), JSON web tokens, and the tokens of well-known services.
  /(?<![\w-])(K10[\da-f]{16}[\w:.+/=-]*|[a-z\d]{6}\.(?=[a-z]{0,15}\d)[a-z\d]{16}(?![\w.-])|eyJ[\w-]{8,}\.[\w.-]+)/dg,
  /(\$(?:1|2[aby]?|[567]|g?y)\$[./\w$=,]{8,})/dg,
  /(?<![\w-])((?:(?:tskey|glpat|gh[opsu]|github_pat|xox[abp])[-_]|AKIA)[\w-]{12,}|sk[-_][\w-]{20,})/dg,
  // HTTP, `curl -u`, `sshpass -p`, `mysql -p`, and the password of VRRP in `tcpdump -v`.
  /\b(?:Bearer|Basic|Authorization: \w{1,20}) (?![a-z]{1,20}\b[ ,.])([^\s"'\\]+)/dg,
  /(?<![\w-])(?:-[a-zA-Z]{0,5}[uU] ?|--(?:proxy-)?user[ =])["']?[\w.@-]{0,99}:([^\s"'\\]+)/dg,
  /\b(?:sshpass -p ?|(?:mysql|mariadb)\w{0,9} (?:[^\n]{0,200}? )?-p)["']?([^\s"'\\]+)/dg,
  // The authentication options of DHCP, 90, and of DHCPv6, 11, which hold the login of some providers.
  /\b(?:sendopts[ \t]+["']?|SendOption=)(?:90|0x5a|11):(?:string:)?([^\s"']+)/dg,
  /\bauth "([^"\n]+)"/dg,
  // HAProxy's statistics page, and OSPF in FRR.
  /\b(?:stats[ \t]{1,40}auth[ \t]{1,40}[^\s:]{1,99}:|message-digest-key \d{1,3} md5 )(\S+)/dg,
  // A data source name of Go, a header with a key, a bot of Telegram, and a login that is piped to Redis.
  /:([^\s:@]{1,200})@(?:tcp|unix)?\(/dg,
  /\bX-[A-Za-z-]{0,40}(?:Token|Key|Secret|Password): ?([^\s"'\\]+)/dg,
  /\/bot\d{1,20}:([\w-]+)/dg,
  /\b(?:echo|printf)(?: -[en]{1,2})? \\?["']?AUTH ([^\s"'\\]+)/dg,
  // The logins of mount.cifs and curlftpfs.
  /(?<![\w-])user(?:name)?=[^\s,%]{1,99}%([^\s,]+)/dg,
  /\bcurlftpfs#[^\s:/]{1,99}:(?!\/\/)(\S{1,200})@/dg,
  // A TSIG or OMAPI key and an option of ISC's DHCP server, wherever its braces put them.
  /(?<=(?:^|[{;])[ \t]{0,40})secret\s{1,99}"?([\w+/=]+)"?[ \t]{0,9};/dgm,
  /\boption [\w.-]{0,40}password[ \t]{1,40}"([^"\n]+)"/dg,
  // Kea's JSON, which may start with a comment and break a line anywhere.
  /(?:password|secret)"\s{0,99}:\s{0,99}"((?:[^"\\\n]|\\.){1,999})"/dg,
  // What a DHCP server hands out: the CHAP logins of RFC 4173, iPXE's passwords, and those of Avaya's phones.
  /\biscsi:([^\s@"]{1,400})@/dg,
  /\bdhcp[-_]option[^\n]{0,80}?[:=,']175, ?19[13], ?"?([^\s"']+)/dg,
  /\b(?:PROCPSWD|SNMPSTRING)=([^\s",]+)/dg,
  // keepalived, also within one line of braces.
  /\bauth_pass[ \t]{1,40}["']?([^\s"'}]+)/dg,
  // An environment variable of a pod.
  /\bname["']?: ?["']?[\w-]{0,60}(?:pass|secret|token|key)[\w-]{0,20}["']?,?\s{1,99}["']?value["']?: ?["']?([^\r\n"'}]+)/dgi,
];

/** kube-vip's `bgp_peers` and `--bgppeers`: `ADDRESS:AS:PASSWORD:MULTIHOP`, with commas between the peers. */
const BGP_PEER = /(?:(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}|\]):\d{1,10}:([^\s:,"']+)/dg;

/** Keys of WireGuard, and long hexadecimal ones. */
const RANDOM = /(?<![\w+/-])(?:[A-Za-z\d+/]{43}=(?![\w+/=])|(?:0x)?[\da-fA-F]{32,}(?![\w-]))/g;
/** Public keys, digests and identifiers have the same forms. */
const OPEN_NAME = /(?:pub[\w-]{0,10}|public key|peer|sha\d{1,3}|hash|rev|id|identifier)\W{0,20}$/i;

const URL = /:\/\/[^\s"'`\\]+/g;

/** Finds the secrets that have a telling name or a known form. This is all that can be found in text of unknown syntax. */
export function findKnown(text: string): readonly Span[] {
  return [...findByName(text), ...findByForm(text)];
}

/** Finds the secrets that have a known form. */
export function findByForm(text: string): readonly Span[] {
  const forms = /bgp_?peers/i.test(text) ? [...FORMS, BGP_PEER] : FORMS;
  const formed = forms.flatMap((form) =>
    matchesOf(form, text).flatMap(({ 1: value = "", indices }) => {
      const span = indices?.[1];
      return span === undefined || isPlain(value) ? [] : [span];
    }),
  );
  const hasMachineIds = /machine.?id/i.test(text);
  const random = matchesOf(RANDOM, text).flatMap(({ 0: value, index }): readonly Span[] => {
    const isNamed = OPEN_NAME.test(text.slice(Math.max(0, index - 40), index));
    return isNamed || (hasMachineIds && value.length === 32) ? [] : [[index, index + value.length]];
  });
  const inUrls = matchesOf(URL, text).flatMap(({ 0: url, index }) =>
    findInUrl(url).map(([start, end]): Span => [index + start, index + end]),
  );
  return [...formed, ...random, ...inUrls, ...findInMounts(text)];
}

/** The password or the token before `@`, and parts of the path or query that are as random as those of a webhook. */
function findInUrl(url: string): readonly Span[] {
  const at = url.lastIndexOf("@");
  const [, user = "", sign] = /^:\/\/([^:/@]*)([:@](?!\d{1,5}\/))?/.exec(url) ?? [];
  const start = sign === ":" ? user.length + 4 : 3;
  const login: readonly Span[] =
    at > start && sign !== undefined && !isPlain(url.slice(start, at)) ? [[start, at]] : [];
  const path = url.indexOf("/", login.length > 0 ? at : 3);
  const parts = path === -1 ? [] : [...url.slice(path).matchAll(/[\w:+%-]{16,}/g)];
  const random = parts.filter(({ 0: part }) => /[A-Z]|^[\da-f-]{36}$/.test(part) && /\d/.test(part));
  return [...login, ...random.map(({ 0: part, index }): Span => [path + index, path + index + part.length])];
}
