/** Whether a file that a package has brought is still as it came. */
export type StockState = "unchanged" | "changed";

/**
 * Compares ufw's files, and the sysctl files of packages, with their packages' versions. The model does without those that nobody has
 * changed: it assumes ufw's own, and the fleet file has the sysctls that packages set. The rules that `ufw allow` writes cannot be assumed,
 * so they count as changed while ufw is on.
 *
 * @param sums lines of md5sum(1). ufw's rules are no conffiles, but copies of those in /usr/share/ufw.
 * @param conffiles lines of dpkg-query(1), each with a path and the sum that its package has.
 */
export function findStockFiles(
  files: ReadonlyMap<string, string>,
  sums: readonly string[],
  conffiles: readonly string[],
): ReadonlyMap<string, StockState> {
  const present = new Map(sums.map((line) => line.split(/ +/)).map(([sum, path]) => [path, sum]));
  const packaged = new Map(conffiles.map((line) => line.split(" ")).map(([path, sum]) => [path, sum]));
  const isUfwOn = /^ENABLED=.*yes/im.test(files.get("/etc/ufw/ufw.conf") ?? "");
  return new Map(
    files.keys().flatMap((path) => {
      const template = path.startsWith("/etc/ufw/") ? path.replace("/etc/", "/usr/share/") : undefined;
      const stock = packaged.get(path) ?? (template && present.get(template));
      if (stock === undefined) return [];
      const isNeeded = isUfwOn && path.startsWith("/etc/ufw/user");
      return [[path, stock === present.get(path) && !isNeeded ? "unchanged" : "changed"] as const];
    }),
  );
}
