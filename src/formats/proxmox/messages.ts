/** Messages specific to these files, in addition to those for all rules. */
export const say = {
  section: "a section such as `[OPTIONS]` or `[RULES]`",
  option: "an option such as `enable: 1`",
  noVnet: "no firewall of a VNet (it is not modelled)",
  fileName: "`cluster.fw`, `host.fw` or `VMID.fw`",
} as const;
