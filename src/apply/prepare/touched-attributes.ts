import { isOtherType } from "#model/difference/index.js";
import {
  attributesWhere,
  differingAttributes,
  type Host,
  isOfPort,
  type Link,
  linkOf,
  portsOfLink,
  withAttributes,
} from "#model/index.js";

/**
 * A live link with the plan's attributes in place of those that the plan leaves alone. The others have to be what it expects, or a rollback would
 * not restore them. `later`: the states that the plan brings the host to.
 */
export function withTouchedAttributes(found: Link, planned: Link, later: readonly Host[]): Link {
  if (found.attributes === planned.attributes) return found;
  const states = later.map((host) => linkOf(host, planned.name));
  const changed = new Set(
    states.flatMap((link) =>
      link === null ? [] : differingAttributes(planned, link).map((each) => each.attribute),
    ),
  );
  const leaves = states.some((link) => link?.master !== planned.master);
  // A cost that the kernel might have chosen is not read as set.
  const isTouched = (name: string): boolean =>
    (name !== "bridge_slave.cost" || found.attributes?.[name] !== undefined) &&
    (changed.has(name) || isDeleted(planned, later) || (leaves && isOfPort(name)));
  return withAttributes(found, {
    ...attributesWhere(planned, (name) => !isTouched(name)),
    ...attributesWhere(found, isTouched),
  });
}

/** Ports and upper interfaces that the plan does not know, on an interface that it deletes; each as a comment among commands. */
export function findUnplannedLinks(found: Host, planned: Host, later: readonly Host[]): readonly string[] {
  return planned.links
    .filter((link) => isDeleted(link, later))
    .flatMap(({ name }) => {
      const uppers = found.links.filter(
        ({ type, attributes }) => ("lower" in type ? type.lower : attributes?.["link.link"]) === name,
      );
      return [...portsOfLink(found, name), ...uppers]
        .filter((link) => linkOf(planned, link.name) === null)
        .map((link) => `# the plan deletes \`${name}\`, which would cut off \`${link.name}\``);
    });
}

function isDeleted(link: Link, later: readonly Host[]): boolean {
  return later.some((host) => {
    const next = linkOf(host, link.name);
    return next === null || isOtherType(link, next);
  });
}
