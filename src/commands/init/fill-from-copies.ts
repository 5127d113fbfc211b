import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { maskSecrets } from "#formats/secrets/index.js";
import { copyOf, type FoundFleet, type FoundHost } from "#hosts/discover/index.js";

/** The findings with the copies that stand in for unread files. */
export interface FilledFleet {
  readonly fleet: FoundFleet;
  /** Their paths, relative to the working directory. */
  readonly keptCopies: readonly string[];
}

/** If a login may not read a file, its copy counts instead: one made by hand, or by an earlier login with more rights. */
export function fillFromCopies(folder: string, fleet: FoundFleet): FilledFleet {
  const keptCopies: string[] = [];
  const hosts = fleet.hosts.map((host): FoundHost => {
    const files = new Map(host.survey.files);
    const unread: string[] = [];
    const home = join(folder, copyOf(host.id, ""));
    for (const place of host.survey.unread) {
      const paths = filesAt(home, place);
      if (paths.length === 0) unread.push(place);
      for (const path of paths.filter((one) => !files.has(one))) {
        files.set(path, maskSecrets(path, readFileSync(join(home, path), "utf8")));
        keptCopies.push(copyOf(host.id, path));
      }
    }
    return { ...host, survey: { ...host.survey, files, unread } };
  });
  return { fleet: { ...fleet, hosts }, keptCopies };
}

function filesAt(home: string, path: string): readonly string[] {
  const found = statSync(join(home, path), { throwIfNoEntry: false });
  if (found?.isDirectory() !== true) return found?.isFile() === true ? [path] : [];
  return readdirSync(join(home, path)).flatMap((name) => filesAt(home, `${path}/${name}`));
}
