import { describe, expect, it } from "vitest";
import { renderCommands, renderUpload, stagePersist } from "./stage-text.js";

it("Texts are not staged together if one is long or not plain ASCII", () => {
  const uploads = ["a\tb\n", "a\0b", "ü", "a".repeat(20_000)].map((text) => renderUpload([["file-1", text]]));
  expect(uploads).toEqual(["file-1\ta\\tb\\n\nend\n", null, null, null]);
});

describe("Commands for the host program", () => {
  it("are written one per line with TABs between words, whatever characters they contain", () => {
    expect(
      renderCommands([
        ["ip", "link", "set", "dev", "$(reboot)", "up"],
        ["service-stop", "k3s.service"],
      ]),
    ).toEqual({ ok: true, value: "ip\tlink\tset\tdev\t$(reboot)\tup\nservice-stop\tk3s.service\n" });
  });

  it("are an empty text if there are none", () => {
    expect(renderCommands([])).toEqual({ ok: true, value: "" });
  });

  it("of another program are refused", () => {
    expect(renderCommands([["ip", "link"], ["reboot"]])).toEqual({
      ok: false,
      error:
        "Command 2: expected one of `ip`, `ip-batch`, `address-wait`, `bridge`, `sysctl`, `service-stop`, `service-start`, `repeat-at-boot`, `own-address-first`, `node-settings`, `node-files`, `node-restart`, `node-pods`, `node-cni`, `node-flannel`, `node-backend`, `node-system`, `node-unit`, `start-timeout`, `reset-connections`, `lease-renew`, `lease-gateway`, `etcd-urls`, `etcd-hand-over`, `etcd-certified`, `kubeadm-snapshot`, `kubeadm-certify`, `kubeadm-handover`, `kubeadm-move`, `kubeadm-cluster`, `cutover-begin`, `cutover-end`, `address-probe`, found `reboot`.",
    });
  });

  it.each(["", "a\tb", "a\nip\tlink", "a\0"])(
    "with a word that a line cannot hold are refused: %j",
    (word) => {
      const text = renderCommands([["ip", "link", "set", word]]);
      expect(text).toEqual({
        ok: false,
        error: `Command 1: invalid argument \`${JSON.stringify(word)}\`. An argument must not be empty or contain a tab, newline or NUL.`,
      });
    },
  );
});

describe("What is to be persisted", () => {
  it("has a line for each item, and the texts of files apart", () => {
    const staged = stagePersist([
      { kind: "file", path: "/etc/network/interfaces", before: "ab12", text: "new\n" },
      { kind: "file", path: "/etc/netplan/1.yaml", before: null, text: "" },
      { kind: "file-delete", path: "/etc/x y", before: "cd34" },
      { kind: "nixos-system", system: "/nix/store/abc-nixos" },
      { kind: "check", platform: "netplan" },
    ]);
    expect(staged.persist).toBe(
      "file\t/etc/network/interfaces\tab12\tfile-1\nfile\t/etc/netplan/1.yaml\t-\tfile-2\nfile-delete\t/etc/x y\tcd34\nnixos-system\t/nix/store/abc-nixos\ncheck\tnetplan\n",
    );
    expect([...staged.files]).toEqual([
      ["file-1", "new\n"],
      ["file-2", ""],
    ]);
  });

  it("turns a path with control characters into one that the host refuses, never into another line", () => {
    const { persist } = stagePersist([
      { kind: "file-delete", path: "/etc/a\nfile\t/etc/shadow", before: "x" },
    ]);
    expect(persist).toBe("file-delete\t/etc/a\\nfile\\t/etc/shadow\tx\n");
  });
});

it("An upload may have 16,384 bytes", () => {
  const frame = "a\t\nend\n".length;
  expect([16_384, 16_385].map((size) => renderUpload([["a", "x".repeat(size - frame)]])?.length)).toEqual([
    16_384,
    undefined,
  ]);
});

it("Files that a unit reads at its start are marked, and an empty path stays a word", () => {
  expect(
    stagePersist([
      { kind: "file", path: "/a", before: null, text: "", isEarly: true },
      { kind: "file-delete", path: "", before: "ab", isEarly: true },
    ]).persist,
  ).toBe("file\t/a\t-\tfile-1\tearly\nfile-delete\t\\\tab\tnone\tearly\n");
});

it("Guarded work lists its files and commands, and undoes in reverse", () => {
  const staged = stagePersist([], {
    timeoutSeconds: 1.5,
    checks: ["a\tb"],
    files: [
      { path: "/a", text: null },
      { path: "/b", text: "new", before: null, mode: "0600", owner: "root" },
    ],
    activations: [
      { tool: "command", activate: "a1", undo: "u1" },
      { tool: "netplan", save: "s2", activate: "a2", undo: "u2", confirm: "c2" },
    ],
  });
  const rows = [
    "file-delete 1 /a any - -",
    "file 2 /b - 0600 root file-1",
    "save 2 netplan s2",
    "activate 1 command a1",
    "activate 2 netplan a2",
    "undo 2 netplan u2",
    "undo 1 command u1",
    "confirm 2 netplan c2",
    "check 1 command a\\tb",
  ];
  expect(staged).toEqual({
    persist: "guarded\t2\n",
    files: new Map([
      ["file-1", "new"],
      ["guarded", `${rows.join("\n").replaceAll(" ", "\t")}\n`],
    ]),
  });
});
