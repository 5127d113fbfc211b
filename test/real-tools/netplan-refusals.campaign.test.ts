import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { CONFIG_FORMATS } from "#formats/index.js";
import { ensureRoot } from "#hosts/lab/index.js";
import { hostId } from "#model/index.js";
import { randomTrials } from "./campaign.js";
import { mutatedFiles } from "./netplan-mutations.js";
import type { Trial } from "./trial.js";

/** Runs only the generator, in the lab's root. Prints one line per directory, with the exit code and the last message. */
const GENERATE = `mount --bind "$2" "$1/mnt" && mount --rbind /dev "$1/dev" && exec chroot "$1" sh -c 'for index in $(seq 0 $0); do
  said=$(/usr/libexec/netplan/generate --root-dir /mnt/$index 2>&1); code=$?
  echo "$code $(echo "$said" | grep -i error | head -1)"
done' "$3"`;

it("refuses the files that netplan's generator refuses, and no others", async () => {
  const root = await ensureRoot();
  const version = /^Package: netplan\.io$[\s\S]*?^Version: ([\d.]+)/m.exec(
    readFileSync(join(root, "var/lib/dpkg/status"), "utf8"),
  )?.[1];
  const trials = randomTrials((random) => ({
    files: Object.fromEntries(mutatedFiles(random).map((text, index) => [`etc/netplan/${index}.yaml`, text])),
    ports: [],
  }));
  const answers = generate(root, trials);

  const differing = trials.flatMap((trial, index) => {
    const answer = answers[index] ?? "";
    const errors = errorsOf(trial, version ?? "");
    const isAgreed = answer.startsWith("0 ") === (errors.length === 0);
    return isAgreed ? [] : [[trial.name, ...Object.values(trial.files), answer, ...errors].join("\n")];
  });

  const refused = answers.filter((answer) => !answer.startsWith("0 ")).length;
  process.stdout.write(
    `${differing.join("\n===\n")}\nnetplan ${version}: ${trials.length} files, ${refused} refused\n`,
  );
  expect(differing.length).toBe(0);
});

function generate(root: string, trials: readonly Trial[]): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-netplan-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const [index, { files }] of trials.entries()) {
    mkdirSync(join(folder, `${index}/etc/netplan`), { recursive: true });
    for (const [path, text] of Object.entries(files))
      writeFileSync(join(folder, `${index}`, path), text, { mode: 0o600 });
  }
  const words = ["--net", "--mount", "sh", "-c", GENERATE, "sh", root, folder, String(trials.length - 1)];
  return execFileSync("unshare", words, { encoding: "utf8", stdio: "pipe" }).split("\n").slice(0, -1);
}

function errorsOf({ files }: Trial, netplan: string): readonly string[] {
  const host = { id: hostId("h"), os: "debian", versions: { netplan }, ports: [] } as const;
  const tree = { read: (path: string) => files[path] ?? null, list: () => Object.keys(files), host };
  const { issues } = CONFIG_FORMATS.netplan.read(tree, "etc/netplan");
  // Later refusals by NetworkManager have their own codes.
  return issues.flatMap(({ code, severity, message }) =>
    severity === "error" && code.startsWith("netplan/") ? message : [],
  );
}
