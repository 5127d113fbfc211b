export type OperatingSystem = "nixos" | "proxmox" | "debian" | "openwrt" | "ubuntu" | "other";

/** Programs whose version decides what a file means. */
export const PROGRAMS = ["systemd", "netplan", "ifupdown", "ifupdown2", "nixos", "openwrt"] as const;
export type Program = (typeof PROGRAMS)[number];
