const args = process.argv.slice(2);
keepCompiledCode();
const { runCommandLine } = await import("./run-command-line.js");
// Set only after loading, because the compile cache is tied to the original flags.
for (const flag of flagsOfV8()) process.getBuiltinModule("node:v8").setFlagsFromString(flag);
process.exitCode = await runCommandLine(args);

/** Node.js's default is in /tmp, where another user could leave code for root to run. `sudo -E` keeps `$HOME`, so that is no better. */
function keepCompiledCode(): void {
  try {
    const { homedir } = process.getBuiltinModule("node:os").userInfo();
    process.getBuiltinModule("node:module").enableCompileCache(`${homedir}/.cache/pointsman`);
  } catch {
    // A user of a container may have no account. The program then only starts more slowly.
  }
}

function flagsOfV8(): readonly string[] {
  // These compute for only seconds. With inlining, a third of their CPU time goes into compilation, which even 1,000 hosts do not repay.
  const isProof = args[0] === "plan" || args[0] === "prove";
  // V8 lets its heap grow to four times what is in use: 400 MiB with a router's snapshot, and 160 MiB in a plan for 1,000 hosts.
  const hasSnapshot = args.some((word) => word.startsWith("--snapshot"));
  return [
    ...(isProof || args[0] === "edit" || args[0] === "apply" ? ["--no-turbo-inlining"] : []),
    ...(isProof || hasSnapshot ? ["--heap-growing-percent=50"] : []),
  ];
}
