import { isPlain } from "./names.js";
import { matchesOf, type Span, without } from "./spans.js";

/** Certificates, public keys and digests look random too, and must stay readable. */
const PUBLIC =
  /-----BEGIN [A-Z ]{0,20}(?:CERTIFICATE|PUBLIC)[^-]{0,20}-----[^-]*|\b(?:ssh|ecdsa|sk)-[\w@.-]{1,40} AAAA\S+|(?:public[ _-]?key|pubkey|peer|sha\d{1,3}|uuid)\W{1,4}[\w+/=-]+/gi;

/** Names of interfaces, drivers, algorithms and machines, and numbers with units. */
const TECHNICAL =
  /^(?:0x[\da-f]+|(?:en|wl)(?:x[\da-f]{12}|(?:[a-z]{1,2}\d+)+)|(?:[a-z]*(?:vlan|br|bond|eth|sha|aes|rsa|rfc|modp|ecp|nistp|secp|prime|poly|ieee|iso|node|host|server|worker|table|port|vrf|vni)|as|ed|curve|tap|fw[lp][nr])\d+(?:[a-z]{1,3}\d{0,2})?|nvme\d\w+|\d+[a-z]+|.*(?:ipv?[46]|icmp6|25519).*)$/i;

/** Finds words that nothing names as a secret, but that no person would choose as a name: `hT7xq2Lm`, `hunter2024`. */
export function findByLook(text: string): readonly Span[] {
  const spanOf = ({ 0: word, index }: RegExpExecArray): Span => [index, index + word.length];
  const odd = matchesOf(/(?:(?!&\w{1,40}=)[^\s"'`=:,;<>()[\]{}|\\]){1,9999}/g, text).filter(({ 0: word }) =>
    looksSecret(word),
  );
  return odd.length === 0 ? [] : without(odd.map(spanOf), matchesOf(PUBLIC, text).map(spanOf));
}

function looksSecret(word: string): boolean {
  if (isPlain(word) || /^(?:\$|\/\/)|^[\da-f-]{36}$/.test(word)) return false;
  if (/^(?:[A-Z][a-z]{2,20}[-_.]){2,9}\d{4,9}$/.test(word)) return true;
  // Letters of random case, and words with a number and a sign.
  if (
    (word.match(/[a-z][A-Z]/g)?.length ?? 0) * 3 >= Math.max(word.length, 9) ||
    /^[a-z]+\d[a-z\d]*[!#?]$/i.test(word)
  )
    return true;
  return word.split(/[-_./@]/).some((part) => {
    if (part.length < 8 || !/\d/.test(part) || !/[a-z]/.test(part)) return false;
    const isOdd = /[A-Z!#%&*?^]|\d{3}/.test(part) || part.split(/\d+/).length > 3;
    return isOdd && (part.length > 64 || !TECHNICAL.test(part));
  });
}
