import { writeFileSync } from "node:fs";
import { check, matrix, planChange, renderPlanFile } from "pointsman";

function must(result) {
  if (result.ok) return result.value;
  throw new Error(`${result.error.message} ${result.error.hint}`);
}

const source = { kind: "fleet", file: "pointsman.yaml", tree: "before" };

const errors = must(check(source)).findings.filter(({ severity }) => severity === "error");
console.log(`${errors.length} errors`);

const flows = [...must(matrix({ source })).flows];
console.log(`${flows.filter(({ verdict }) => verdict === "delivered").length} of ${flows.length} flows work`);

const { edits, plan } = must(planChange({ from: source, change: "changes/fixed.yaml" }));
console.log(`${edits.files.length} files to edit: ${plan?.outcome.kind ?? edits.refusals[0].message}`);
if (plan?.file) writeFileSync("plan.json", renderPlanFile(plan.file));
