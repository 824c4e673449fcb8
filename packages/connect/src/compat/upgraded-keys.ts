/** Some transforms had other results in 0.4. The former rows cannot be renamed, because their keys may be those of others. */
import { createProblem } from "@samsa/health/problems";
import type { TaskContext } from "../tasks/task-context.ts";

const changedTransform = /(?:^|\.)(Cast|TimestampConverter|TimestampRouter|MaskField|Flatten)(?:[$.]|$)/i;

export function reportUpgradedTransforms({
  isUpgraded,
  configuration: { framework, written },
  problems,
}: TaskContext): void {
  const names = framework.transforms.flatMap(
    (name) => changedTransform.exec(written[`transforms.${name}.type`] ?? "")?.[1] ?? [],
  );
  if (!isUpgraded || names.length === 0) return;
  const detail = `If Samsa 0.4 has run this connector, keys and topics that depend on ${names.join(", ")} may have had another form. Check whether the copy has rows twice.`;
  problems.raise(createProblem("risky-setting", "transforms", detail));
}
