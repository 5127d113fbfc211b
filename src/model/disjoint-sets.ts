/** A union-find. Each name is alone in its set until it is joined with another. */
export class DisjointSets {
  readonly #parents = new Map<string, string>();

  /** The name that stands for a member's set. */
  find(member: string): string {
    let root = member;
    for (let up = this.#parents.get(root); up !== undefined; up = this.#parents.get(root)) root = up;
    for (let at = member; at !== root;) {
      const up = this.#parents.get(at) ?? root;
      this.#parents.set(at, root);
      at = up;
    }
    return root;
  }

  /** The joined set keeps the name of the second. */
  join(one: string, other: string): void {
    const [from, to] = [this.find(one), this.find(other)];
    if (from !== to) this.#parents.set(from, to);
  }
}
