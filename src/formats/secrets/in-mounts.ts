import { evaluateName, isSecretSetting, onlySoundsSecret } from "./names.js";
import { findGroups, findWithin, matchesOf, type Span } from "./spans.js";

/** A line of fstab(5), with its source and its options. */
const MOUNT =
  /^[ \t]{0,99}(\S+)[ \t]+\/\S*[ \t]+[a-z][\w.-]{0,40}[ \t]+(\S+)(?:[ \t]+\d){0,2}[ \t]*(?=\r?$|#)/dgm;

/** `me:X@nas`, also after `//` or the name of a FUSE helper. The login of a URL is found with the URL. */
const LOGIN = /^(?:\w{1,40}#|\/\/)?[^:/@]{1,99}:(?!\/)(.+)@/dg;

/** Only a single comma ends a value: mount.cifs reads two as one that belongs to it. */
const OPTION = /(?<=^|,)([\w.-]{1,99})=((?:[^,]|,,){1,9999})/dg;

/** The password in `user=me%X` of mount.cifs and in `user=me:X` of curlftpfs. */
const AFTER_USER = /^[^%:]{0,99}[%:](.+)/dg;

/** Helpers spell a password in many ways, and a command, a signed URL or a key of S3 may hold one. */
const MAY_HOLD_SECRET = /(?:pass|passw(?:or)?d|command|sas_url|use_sse)$/;

/** Finds the logins in the lines of an `fstab`, where no sign is special but the comma. */
export function findInMounts(text: string): readonly Span[] {
  return matchesOf(MOUNT, text).flatMap(({ indices }) => [
    ...findWithin(text, indices?.[1] ?? [0, 0], (source) => findGroups(LOGIN, source)),
    ...findWithin(text, indices?.[2] ?? [0, 0], findInOptions),
  ]);
}

function findInOptions(options: string): readonly Span[] {
  return matchesOf(OPTION, options).flatMap(({ 1: name = "", 2: value = "", indices }) => {
    const span = indices?.[2] ?? [0, 0];
    if (/(?:^|_)user(?:name)?$/.test(name))
      return findWithin(options, span, (login) => findGroups(AFTER_USER, login));
    const evaluation = MAY_HOLD_SECRET.test(name) ? "secret" : evaluateName(name);
    const isSecret = !onlySoundsSecret(name) && isSecretSetting(name, value, evaluation);
    return isSecret ? [span] : [];
  });
}
