/** The words by which a text speaks of each program. Canal is made of flannel and Calico. */
const WORDS = {
  k3s: /\bk3s\b|ServiceLB|svclb/i,
  RKE2: /\brke2\b/i,
  kubeadm: /\bkubeadm\b/i,
  flannel: /flannel/i,
  Calico: /calico|typha|felix/i,
  Cilium: /cilium/i,
} as const;

/** A distribution or a pod network. */
export type Program = keyof typeof WORDS;

const RECREATES_PODS = /A move also recreates the pods/;
const DELETE_PODS = /(?:[.,:] |then )(?:delete|restart) [^.]*\b(?:pods?|agents?)\b/i;

/**
 * The sentences of a plan's text that speak of a program which the cluster does not have, or that tell the operator to replace pods
 * although `apply` does that.
 */
export function findForeignAdvice(text: string, programs: readonly Program[]): readonly string[] {
  const foreign = Object.entries(WORDS).flatMap(([name, words]) =>
    programs.some((own) => own === name) ? [] : words,
  );
  const flat = text.replace(/\s+/g, " ");
  const wrong = [...foreign, ...(RECREATES_PODS.test(flat) ? [DELETE_PODS] : [])];
  return flat.split(/(?=\. )/).filter((sentence) => wrong.some((words) => words.test(sentence)));
}
