/** When and where a changed file acts. Only `now` has a first host, and a rollback that the gates have tested. */
export type PathEffect =
  | { readonly kind: "now" }
  /** `reader`: the program that reads the file then. */
  | { readonly kind: "boot"; readonly reader: string }
  /** `why`: a clause about all such files. `instead`: a sentence. */
  | { readonly kind: "cluster"; readonly why: string; readonly instead: string };

const SYSTEM = "(?:/etc|/run|(?:/usr(?:/local)?)?/lib)";

function atBoot(paths: string, reader: string): readonly [RegExp, PathEffect] {
  return [new RegExp(`^(?:${paths})`), { kind: "boot", reader }];
}

const EFFECTS: readonly (readonly [paths: RegExp, effect: PathEffect])[] = [
  [
    /^\/etc\/pve(?:\/|$)/,
    {
      kind: "cluster",
      why: "files under /etc/pve reach all nodes at once, and are read-only without quorum",
      instead: "Change it with Proxmox VE's own tools.",
    },
  ],
  // "Managing Packaged Components" in the manuals of k3s and RKE2. `data-dir` moves the directory.
  [
    /\/(?:k3s|rke2)[^/]*\/(?:[^/]+\/)*server\/manifests(?:\/|$)/,
    {
      kind: "cluster",
      why: "a server deploys its manifests to all nodes at once, and removing the file undoes nothing",
      instead: "Copy it to the servers yourself, and run `pointsman verify` afterwards.",
    },
  ],
  atBoot(String.raw`${SYSTEM}/systemd/network/[^/]+\.link(?:$|\.d/)|${SYSTEM}/udev/`, "udev"),
  atBoot(String.raw`${SYSTEM}/(?:modprobe|modules-load)\.d/|/etc/modules(?:$|\.d/)`, "the module loader"),
  atBoot(
    String.raw`/boot/|/etc/default/grub(?:$|\.d/)|/etc/grub\.d/|/etc/kernel/cmdline$`,
    "the boot loader",
  ),
  atBoot(String.raw`/etc/initramfs-tools/|/etc/dracut\.conf(?:$|\.d/)`, "the initramfs"),
  atBoot("/etc/cloud/", "cloud-init"),
  atBoot(String.raw`/etc/(?:rc\.d/)?rc\.local$|/etc/fstab$|${SYSTEM}/tmpfiles\.d/`, "the init system"),
];

/** The effect of writing or removing the file at this absolute path. */
export function effectOfPath(path: string): PathEffect {
  return EFFECTS.find(([paths]) => paths.test(path))?.[1] ?? { kind: "now" };
}

/** Whether `rename` writes this file. In a step that renames nothing, it only keeps a NIC's present name, and so needs no reboot. */
export function isFileOfRename(path: string): boolean {
  return /^\/etc\/systemd\/network\/\d\d-pointsman-[^/]+\.link$/.test(path);
}
