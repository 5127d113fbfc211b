/** Messages specific to these files, in addition to those for all rules. */
export const say = {
  noNetwork: (file: string) => ({
    message: `\`${file}\` does not configure interfaces.`,
    hint: "List the host's /etc/network/interfaces in the fleet file as `ifupdown: PATH`.",
    source: { file, line: 1, column: 1 },
  }),
  section: "a section such as `[OPTIONS]` or `[RULES]`",
  option: "an option such as `enable: 1`",
  noVnet: "no firewall of a VNet (it is not modelled)",
  fileName: "`cluster.fw`, `host.fw` or `VMID.fw`",
} as const;
