import { describe, expect, it, vi } from "vitest";
import { type PersistItem, parseStatus, renderCommands, stagePersist, whyOf } from "#apply/engine/index.js";
import type { CommandWords } from "#model/index.js";

/** A real or simulated host with the host program installed, in a fresh state. */
export interface ContractHost {
  /** Carries out `pointsman-host ARGS`. */
  readonly tell: (
    args: readonly string[],
    input: string,
  ) => Promise<{ readonly code: number; readonly stdout: string }>;
  readonly wait: (seconds: number) => Promise<void>;
  readonly reboot: () => Promise<void>;
  /** Another process removes something that the host had. */
  readonly touch: () => Promise<void>;
  /** A VPN, CNI or similar adds its own state. */
  readonly join: () => Promise<void>;
  readonly hasJoined: () => Promise<boolean>;
  /** Whether the kernel has the state set by `forward` or by `revert`. */
  readonly kernel: () => Promise<"new" | "old">;
  readonly file: () => Promise<"new" | "old">;
  readonly close: () => Promise<void>;
  /** What can be changed on it. */
  readonly ground: {
    readonly forward: CommandWords;
    readonly revert: CommandWords;
    /** A command that its kernel refuses. */
    readonly refused: CommandWords;
    /** The item written on confirmation: a replacement for an existing file, or a new system. */
    readonly file: Extract<PersistItem, { kind: "file" | "nixos-system" }>;
  };
}

type Ground = ContractHost["ground"];

/** One action or check. `FORWARD`, `BROKEN` and so on are placeholders for texts from the host's `ground`. */
export type ContractStep =
  | {
      readonly tell: readonly string[];
      readonly input?: keyof typeof TEXTS;
      readonly code: number;
      /** Text that the answer must contain; for a refusal, its reason. */
      readonly says?: string;
    }
  | { readonly wait: number }
  | { readonly reboot: true }
  | { readonly touch: true }
  | { readonly join: true }
  | { readonly joined: boolean }
  | { readonly kernel: "new" | "old" }
  | { readonly file: "new" | "old" }
  /** States of records, oldest first, as `status` has them: `ID STATE persisted`. */
  | { readonly records: readonly string[] }
  /** The same, once the host has finished its work. */
  | { readonly soon: readonly string[] }
  | { readonly claim: string | null };

const TEXTS = {
  forward: ({ forward }: Ground) => commands([forward]),
  broken: ({ forward, refused }: Ground) => commands([forward, refused]),
  forbidden: () => "reboot\tnow\n",
  revert: ({ revert }: Ground) => commands([revert]),
  persist: ({ file }: Ground) => stagePersist([file]).persist,
  "persist-of-another-file": ({ file }: Ground) =>
    stagePersist(file.kind === "file" ? [{ ...file, before: "0".repeat(64) }] : [file]).persist,
  text: ({ file }: Ground) => (file.kind === "file" ? file.text : ""),
} as const;

function commands(lines: readonly CommandWords[]): string {
  const text = renderCommands(lines);
  if (!text.ok) throw new Error(text.error);
  return text.value;
}

const ID = "run-p1";
/** Long enough for one subcommand on a busy machine: the rollback timer kills `switch` when it expires. */
const SOON = 20;

function armed(seconds: number, forward: keyof typeof TEXTS = "forward", who = ID): readonly ContractStep[] {
  return [
    { tell: ["claim", "run"], code: 0 },
    { tell: ["stage", who, "forward"], input: forward, code: 0 },
    { tell: ["stage", who, "revert"], input: "revert", code: 0 },
    { tell: ["stage", who, "file-1"], input: "text", code: 0 },
    { tell: ["stage", who, "persist"], input: "persist", code: 0 },
    { tell: ["stage", who, "keep"], code: 0 },
    { tell: ["arm", who, String(seconds)], code: 0, says: `armed ${ID} deadline ` },
  ];
}

/** The answers required of every host program. The rollout relies on exactly these. */
const HOST_PROGRAM_CASES: readonly {
  readonly name: string;
  readonly steps: readonly ContractStep[];
}[] = [
  {
    name: "knows nothing at first",
    steps: [{ tell: ["version"], code: 0, says: "pointsman-host 2" }, { claim: null }, { records: [] }],
  },
  {
    name: "is claimed by one run at a time, and as often as that one likes",
    steps: [
      { tell: ["claim", "run"], code: 0 },
      { tell: ["claim", "run"], code: 0 },
      { tell: ["claim", "other"], code: 3, says: "reason claimed run\nwhy claimed by run" },
      { claim: "run" },
      { tell: ["unclaim", "run"], code: 0 },
      { tell: ["unclaim", "run"], code: 0 },
      { claim: null },
      { tell: ["claim", "other"], code: 0 },
    ],
  },
  {
    name: "hears the controller that claimed it last, and a person at its console",
    steps: [
      { tell: ["claim", "run@a"], code: 0 },
      ...armed(60, "forward", "run-p1@a"),
      { tell: ["claim", "run@b"], code: 3, says: "reason taken-over run@a\nwhy taken over by run@a" },
      { tell: ["claim", "run@b", "x", "a"], code: 0 },
      { tell: ["claim", "run@a"], code: 3, says: "reason taken-over run@b\nwhy taken over by run@b" },
      { tell: ["switch", `${ID}@a`], code: 3, says: "reason taken-over run@b\nwhy taken over by run@b" },
      {
        tell: ["extend", `${ID}@a`, "60"],
        code: 3,
        says: "reason taken-over run@b\nwhy taken over by run@b",
      },
      { kernel: "old" },
      { tell: ["switch", `${ID}@b`], code: 0 },
      { tell: ["confirm", `${ID}@a`], code: 3, says: "reason taken-over run@b\nwhy taken over by run@b" },
      { tell: ["revert", `${ID}@a`], code: 3, says: "reason taken-over run@b\nwhy taken over by run@b" },
      { kernel: "new" },
      { tell: ["confirm", `${ID}@b`], code: 0 },
      { tell: ["unclaim", "run@a"], code: 3, says: "reason taken-over run@b\nwhy taken over by run@b" },
      { claim: "run" },
      { tell: ["unclaim", "run@b"], code: 0 },
      { tell: ["revert", `${ID}@a`], code: 3, says: "reason taken-over run@b\nwhy taken over by run@b" },
      { tell: ["claim", "run@c", "any"], code: 0 },
      { tell: ["unclaim", "run@c"], code: 0 },
      { tell: ["claim", "other@d"], code: 0 },
      { tell: ["claim", "run@c", "any"], code: 3, says: "reason claimed other\nwhy claimed by other" },
      { tell: ["revert", ID], code: 0 },
      { kernel: "old" },
    ],
  },
  {
    name: "changes nothing when it is armed",
    steps: [...armed(60), { kernel: "old" }, { file: "old" }, { records: [`${ID} armed no`] }],
  },
  {
    name: "is not armed twice",
    steps: [
      ...armed(60),
      { tell: ["arm", ID, "60"], code: 3, says: "already armed" },
      { records: [`${ID} armed no`] },
    ],
  },
  {
    name: "is not armed where a file is not as planned",
    steps: [
      { tell: ["stage", ID, "forward"], input: "forward", code: 0 },
      { tell: ["stage", ID, "revert"], input: "revert", code: 0 },
      { tell: ["stage", ID, "file-1"], input: "text", code: 0 },
      { tell: ["stage", ID, "persist"], input: "persist-of-another-file", code: 0 },
      { tell: ["arm", ID, "60"], code: 3, says: "has changed since the plan was made" },
      { records: [] },
    ],
  },
  {
    name: "switches once, in the kernel alone",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0, says: `switched ${ID}` },
      { kernel: "new" },
      { file: "old" },
      { tell: ["switch", ID], code: 0, says: "note already" },
      { records: [`${ID} switched no`] },
    ],
  },
  {
    name: "takes a switch back that fails in the middle",
    steps: [
      ...armed(60, "broken"),
      { tell: ["switch", ID], code: 4, says: "line 2" },
      { kernel: "old" },
      { records: [`${ID} reverted no`] },
    ],
  },
  {
    name: "takes everything back by itself when its time is over",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { tell: ["extend", ID, "1"], code: 0 },
      { wait: 10 },
      { kernel: "old" },
      { records: [`${ID} reverted no`] },
      { tell: ["confirm", ID], code: 3, says: "reverted" },
      { file: "old" },
    ],
  },
  {
    name: "keeps a late rollback that a login confirms",
    steps: [
      { tell: ["claim", "run@a"], code: 0 },
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { tell: ["confirm", ID], code: 0 },
      { tell: ["release", ID], code: 0 },
      { tell: ["revert", `${ID}@a`, "60"], code: 0 },
      { kernel: "old" },
      { file: "old" },
      { tell: ["release", ID], code: 3 },
      { tell: ["confirm-revert", `${ID}@a`], code: 0 },
      { tell: ["release", ID], code: 0 },
    ],
  },
  {
    name: "applies a confirmed change again if no login follows its rollback, and lets only the next controller retry",
    steps: [
      { tell: ["claim", "run@a"], code: 0 },
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { tell: ["confirm", ID], code: 0 },
      { tell: ["revert", `${ID}@a`, "1"], code: 0, says: `reverted ${ID}` },
      { wait: 2 },
      { soon: [`${ID} confirmed yes`] },
      { kernel: "new" },
      { file: "new" },
      { tell: ["confirm-revert", `${ID}@a`], code: 3, says: "reason returned" },
      { tell: ["revert", `${ID}@a`, "60"], code: 3, says: "reason returned" },
      { tell: ["claim", "run@b", "a"], code: 0 },
      { tell: ["revert", `${ID}@b`, "60"], code: 0 },
      { tell: ["revert", ID], code: 0 },
      { kernel: "old" },
      { file: "old" },
      { tell: ["release", ID], code: 0 },
    ],
  },
  {
    name: "counts its time anew when it is extended",
    steps: [
      ...armed(SOON),
      { tell: ["extend", ID, "60"], code: 0 },
      { tell: ["switch", ID], code: 0 },
      { wait: SOON + 3 },
      { kernel: "new" },
      { records: [`${ID} switched no`] },
    ],
  },
  {
    name: "writes its file when it is confirmed, and no dead-man is left",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { tell: ["extend", ID, String(SOON)], code: 0 },
      { tell: ["confirm", ID], code: 0, says: `confirmed ${ID} persisted yes` },
      { tell: ["confirm", ID], code: 0, says: `confirmed ${ID} persisted yes` },
      { wait: SOON + 3 },
      { kernel: "new" },
      { file: "new" },
      { records: [`${ID} confirmed yes`] },
    ],
  },
  {
    name: "is not confirmed before it has switched",
    steps: [...armed(60), { tell: ["confirm", ID], code: 3 }, { records: [`${ID} armed no`] }],
  },
  {
    name: "is not confirmed when somebody else has changed its network",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { touch: true },
      { tell: ["confirm", ID], code: 3 },
      { file: "old" },
      { records: [`${ID} switched no`] },
    ],
  },
  {
    name: "says whether it still is as it was switched when it is switched again",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { tell: ["switch", ID], code: 0 },
      { touch: true },
      { tell: ["switch", ID], code: 3 },
      { records: [`${ID} switched no`] },
      { tell: ["revert", ID], code: 0 },
      { tell: ["switch", ID], code: 3, says: "reverted" },
    ],
  },
  {
    name: "leaves alone what others brought meanwhile, whether it is confirmed or taken back",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { join: true },
      { tell: ["confirm", ID], code: 0 },
      { joined: true },
      { tell: ["revert", ID], code: 0 },
      { kernel: "old" },
      { joined: true },
    ],
  },
  {
    name: "takes back what is switched, and again does nothing",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { tell: ["revert", ID], code: 0, says: `reverted ${ID} level ` },
      { tell: ["revert", ID], code: 0 },
      { kernel: "old" },
      { tell: ["switch", ID], code: 3 },
      { kernel: "old" },
    ],
  },
  {
    name: "takes back what is confirmed, its file too",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { tell: ["confirm", ID], code: 0 },
      { tell: ["revert", ID], code: 0 },
      { kernel: "old" },
      { file: "old" },
      { records: [`${ID} reverted no`] },
    ],
  },
  {
    name: "comes up old from a reboot in the window, and is not confirmed after it",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { reboot: true },
      { kernel: "old" },
      { records: [`${ID} reverted no rebooted`] },
      { tell: ["confirm", ID], code: 3 },
      { tell: ["revert", ID], code: 0 },
    ],
  },
  {
    name: "comes up new from a reboot after it was confirmed",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { tell: ["confirm", ID], code: 0 },
      { reboot: true },
      { kernel: "new" },
      { records: [`${ID} confirmed yes rebooted`] },
    ],
  },
  {
    name: "puts away what is finished and nothing that is live",
    steps: [
      ...armed(60),
      { tell: ["release", ID], code: 3 },
      { tell: ["revert", ID], code: 0 },
      { tell: ["release", ID], code: 0 },
      { records: [] },
      { tell: ["revert", ID], code: 3, says: "no record" },
    ],
  },
  {
    name: "fetches back what is confirmed and put away, so that it can be taken back",
    steps: [
      ...armed(60),
      { tell: ["recall", ID], code: 0, says: `recalled ${ID}` },
      { records: [`${ID} armed no`] },
      { tell: ["switch", ID], code: 0 },
      { tell: ["confirm", ID], code: 0 },
      { tell: ["release", ID], code: 0 },
      { records: [] },
      { tell: ["recall", ID], code: 0, says: `recalled ${ID}` },
      { tell: ["recall", ID], code: 0, says: `recalled ${ID}` },
      { records: [`${ID} confirmed yes`] },
      { kernel: "new" },
      { file: "new" },
      { tell: ["revert", ID], code: 0, says: `reverted ${ID} level ` },
      { kernel: "old" },
      { file: "old" },
      { tell: ["release", ID], code: 0 },
      { tell: ["recall", ID], code: 3, says: "no record" },
      { records: [] },
    ],
  },
  {
    name: "rolls back a released change after an unrelated one by hand",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { tell: ["confirm", ID], code: 0 },
      { tell: ["release", ID], code: 0 },
      { join: true },
      { tell: ["recall", ID], code: 0, says: `recalled ${ID}` },
      { tell: ["revert", ID], code: 0 },
      { kernel: "old" },
      { file: "old" },
      { joined: true },
    ],
  },
  {
    name: "does not fetch back a change beside another one that is live",
    steps: [
      ...armed(60),
      { tell: ["switch", ID], code: 0 },
      { tell: ["confirm", ID], code: 0 },
      { tell: ["release", ID], code: 0 },
      { tell: ["stage", "run-p2", "forward"], input: "forward", code: 0 },
      { tell: ["stage", "run-p2", "revert"], input: "revert", code: 0 },
      { tell: ["arm", "run-p2", "60"], code: 0 },
      { tell: ["recall", ID], code: 3, says: "record run-p2 is armed" },
      { records: ["run-p2 armed no"] },
      { kernel: "new" },
    ],
  },
  {
    name: "is not armed while another record is live, and is when that one is finished",
    steps: [
      ...armed(60),
      { tell: ["stage", "run-p2", "forward"], input: "forward", code: 0 },
      { tell: ["stage", "run-p2", "revert"], input: "revert", code: 0 },
      { tell: ["arm", "run-p2", "60"], code: 3, says: `record ${ID} is armed` },
      { tell: ["switch", ID], code: 0 },
      { tell: ["confirm", ID], code: 0 },
      { tell: ["stage", "run-p2", "forward"], input: "forward", code: 0 },
      { tell: ["stage", "run-p2", "revert"], input: "revert", code: 0 },
      { tell: ["arm", "run-p2", "60"], code: 0 },
      { records: [`${ID} confirmed yes`, "run-p2 armed no"] },
    ],
  },
  {
    name: "does not know a record of no name",
    steps: [
      { tell: ["switch", "run-p9"], code: 3, says: "no record" },
      { tell: ["extend", "run-p9", "10"], code: 3 },
      { tell: ["confirm", "run-p9"], code: 3 },
      { tell: ["recall", "run-p9"], code: 3, says: "no record" },
      { tell: ["arm", "run-p9", "10"], code: 3, says: "nothing was uploaded" },
    ],
  },
  {
    name: "carries out no program that it does not know",
    steps: [
      { tell: ["stage", ID, "forward"], input: "forbidden", code: 0 },
      { tell: ["stage", ID, "revert"], input: "revert", code: 0 },
      { tell: ["arm", ID, "60"], code: 3, says: "reboot" },
      { records: [] },
      { tell: ["no-such-verb"], code: 64 },
    ],
  },
];

/** Runs all cases against one kind of host. */
export function describeHostProgram(kind: string, open: () => Promise<ContractHost>): void {
  describe(`The host program (${kind})`, () => {
    it.each(HOST_PROGRAM_CASES)("$name", async ({ steps }) => {
      const host = await open();
      try {
        for (const step of steps) await take(host, step);
      } finally {
        await host.close();
      }
    });
  });
}

async function take(host: ContractHost, step: ContractStep): Promise<void> {
  const where = JSON.stringify(step);
  if ("tell" in step) {
    const input = step.input === undefined ? "" : TEXTS[step.input](host.ground);
    const answer = await host.tell(step.tell, input);
    expect(answer.code, `${where}: ${answer.stdout}`).toBe(step.code);
    if (step.code !== 0) expect(whyOf(answer.stdout), where).not.toBe("");
    if (step.says !== undefined) expect(answer.stdout, where).toContain(step.says);
  } else if ("wait" in step) await host.wait(step.wait);
  else if ("reboot" in step) await host.reboot();
  else if ("touch" in step) await host.touch();
  else if ("join" in step) await host.join();
  else if ("joined" in step) expect(await host.hasJoined(), where).toBe(step.joined);
  else if ("kernel" in step) expect(await host.kernel(), where).toBe(step.kernel);
  else if ("file" in step) expect(await host.file(), where).toBe(step.file);
  else if ("soon" in step) await vi.waitFor(() => look(host, { records: step.soon }, where), PATIENCE);
  else await look(host, step, where);
}

async function look(
  host: ContractHost,
  step: Extract<ContractStep, { records: readonly string[] } | { claim: string | null }>,
  where: string,
): Promise<void> {
  const status = parseStatus((await host.tell(["status"], "")).stdout);
  if (!status.ok) throw new Error(status.error);
  if ("claim" in step) {
    expect(status.value.claim, where).toBe(step.claim);
    return;
  }
  const records = status.value.records.map(
    ({ id, state, persisted, hasRebooted }) => `${id} ${state} ${persisted}${hasRebooted ? " rebooted" : ""}`,
  );
  expect(records, where).toEqual(step.records);
}

/** A host with a slow boot loader. */
export interface SlowHost extends ContractHost {
  /** Confirms, and ends that request while the boot loader writes. */
  readonly confirmAndCutOff: () => Promise<void>;
  readonly letWrite: () => Promise<void>;
}

/** The contract for both kinds of host while a boot loader writes. */
export function describeSlowWriting(kind: string, open: () => Promise<SlowHost>): void {
  describe(`The host program whose boot loader writes (${kind})`, () => {
    const slow = it.extend<{ readonly host: SlowHost }>({
      // biome-ignore lint/correctness/noEmptyPattern: vitest reads from the pattern what a fixture needs.
      host: async ({}, use) => {
        const host = await open();
        for (const step of [...armed(60), { tell: ["switch", ID], code: 0 }]) await take(host, step);
        await host.confirmAndCutOff();
        await take(host, { records: [`${ID} confirmed no`] });
        await take(host, { file: "old" });
        await use(host);
        await host.close();
      },
    });

    slow("goes on with it when who asked has been ended", async ({ host }) => {
      await host.letWrite();
      await vi.waitFor(() => take(host, { records: [`${ID} confirmed yes`] }), PATIENCE);
      await take(host, { file: "new" });
      await take(host, { tell: ["confirm", ID], code: 0, says: `confirmed ${ID} persisted yes` });
    });

    slow("takes back behind it: the kernel at once, what was written when it has ended", async ({ host }) => {
      const answer = host.tell(["revert", ID], "");
      await vi.waitFor(() => take(host, { kernel: "old" }), PATIENCE);
      await take(host, { records: [`${ID} reverting no`] });
      await host.letWrite();
      expect(await answer).toMatchObject({ code: 0 });
      await take(host, { records: [`${ID} reverted no`] });
      await take(host, { file: "old" });
    });
  });
}

const PATIENCE = { timeout: 60_000, interval: 50 };
