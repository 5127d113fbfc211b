/**
 * The shared read-only roots of all lab hosts: a Debian root with systemd, built by debootstrap, and three derived from it:
 * one with busybox alone, one with classic ifupdown in place of ifupdown2, and one with Kubernetes.
 *
 * For: the lab, which mounts an overlay on a root for each host.
 * Not for: per-host differences (`platforms`).
 * Law: a root is either complete or absent; its name identifies its recipe, and it is never modified afterwards.
 */
export { canHaveKubernetes, ensureRoot } from "./ensure-root.js";
export { isInstalled } from "./is-installed.js";
export { KUBERNETES } from "./kubernetes-recipe.js";
export { mountsBelow } from "./remove-folder.js";
