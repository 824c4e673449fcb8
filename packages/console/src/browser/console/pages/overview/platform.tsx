/** The findings of `samsa health`, the moves of the balancer, and the servers beside the brokers. */

import { connectorToRepair } from "@samsa/health/finding-command";
import { canAcknowledge, type OwnedProblem, referencePageOf, titleOfOwner } from "@samsa/health/problems";
import { useState } from "react";
import { Link } from "wouter";
import { type ApiResult, callApi } from "../../api.ts";
import { ConfirmChangeDialog, useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { ClusterCommandSnippet } from "../../parts/cluster-command.tsx";
import { ManualLink } from "../../parts/manual-link.tsx";
import { useRefresh } from "../../reading.ts";
import { ScrollableTable } from "../cluster/section.tsx";
import { ConnectorActionDialog } from "../connectors/change-connector.tsx";

export type PlatformHealth = ApiResult<"readHealth">;

const severities = {
  critical: ["Critical", "mark bad"],
  warning: ["Warning", "mark warn"],
  notice: ["Notice", "mark"],
} as const;

type Finding = PlatformHealth["findings"][number];

export function queueOfFinding({ problems: [problem] = [] }: Finding): string | undefined {
  return problem?.owner.kind === "queue" ? problem.owner.name : undefined;
}

/** Without the cause, whose counts and last errors change. Each refresh could otherwise close an entry and its dialog. */
function subjectOf({ code, command, problems: [problem] = [] }: Finding): string {
  return JSON.stringify([code, command, problem?.owner, problem?.service]);
}

/** The findings of a queue are one entry. */
export function HealthFindings({ findings }: Pick<PlatformHealth, "findings">) {
  if (findings.length === 0) return null;
  const counts = new Map<string, number>();
  const entries = Map.groupBy(findings, (finding) => {
    const subject = subjectOf(finding);
    counts.set(subject, (counts.get(subject) ?? 0) + 1);
    return queueOfFinding(finding) ?? `${subject} ${counts.get(subject)}`;
  });
  return (
    <ul className="entries panel findings" aria-label="Findings">
      {Array.from(entries, ([key, [first, ...others]]) => first && <Entry key={key} finding={first} others={others} />)}
    </ul>
  );
}

/** Findings are sorted by severity, so the first has the highest. */
function Entry({ finding, others }: { readonly finding: Finding; readonly others: readonly Finding[] }) {
  const { severity, cause, command, problems: [problem] = [] } = finding;
  const otherCauses = others.map((other) => `\n${other.cause.replace(/^The queue \S+ /, "")}`);
  return (
    <li>
      <details open={severity === "critical"}>
        <summary>
          <span className={severities[severity][1]}>{severities[severity][0]}</span> {cause}
          {otherCauses}
        </summary>
        <p>{[finding, ...others].map(({ advice }) => advice).join(" ")}</p>
        {command !== null && <ClusterCommandSnippet line={command} />}
        {[finding, ...others].map(({ code }) => (
          <p key={code}>
            <ManualLink to={`${referencePageOf(code)}.html#${code}`}>
              <code>{code}</code> in the manual
            </ManualLink>
          </p>
        ))}
        <RepairButton finding={finding} />
        {problem !== undefined && canAcknowledge(problem) && <AcknowledgeButton problem={problem} />}
      </details>
    </li>
  );
}

function RepairButton({ finding }: { readonly finding: Finding }) {
  const [isOpen, setOpen] = useState(false);
  const refresh = useRefresh();
  const connector = connectorToRepair(finding);
  if (!useCanModifyCluster() || connector === undefined) return null;
  const done = (): void => {
    setOpen(false);
    void refresh("readHealth");
  };
  return (
    <>
      <p>
        <button type="button" className="button" onClick={() => setOpen(true)}>
          Repair
        </button>
      </p>
      {isOpen && (
        <ConnectorActionDialog connector={connector} action="repair" done={done} close={() => setOpen(false)} />
      )}
    </>
  );
}

function AcknowledgeButton({ problem }: { readonly problem: OwnedProblem }) {
  const { owner, code } = problem;
  const [isOpen, setOpen] = useState(false);
  const refresh = useRefresh();
  const { kind, name } = owner;
  if (!useCanModifyCluster() || kind === "queue" || kind === "topic") return null;
  return (
    <>
      <p>
        <button type="button" className="button" onClick={() => setOpen(true)}>
          Acknowledge
        </button>
      </p>
      {isOpen && (
        <ConfirmChangeDialog
          title={`Acknowledge ${code} of the ${titleOfOwner(problem)}?`}
          command={["health", "acknowledge", owner.kind, owner.name, "--code", code]}
          action="Acknowledge the problem"
          change={() => callApi("acknowledgeProblems", { kind, name, code })}
          done={() => {
            setOpen(false);
            void refresh("readHealth");
          }}
          close={() => setOpen(false)}
        >
          <p>This ends the problem for all users. It repairs no data.</p>
        </ConfirmChangeDialog>
      )}
    </>
  );
}

const moveReasons: Readonly<Record<PlatformHealth["moves"][number]["reason"], string>> = {
  "lost-broker": "its broker is lost",
  "too-few-replicas": "the cluster has grown, so it gets another replica",
  spread: "its replicas share a machine or a rack",
  "disk-space": "a disk is filling up",
  "replica-balance": "the brokers have uneven numbers of replicas",
  "leader-balance": "the brokers have uneven numbers of leaders",
};

export function BalancerMoves({ moves }: Pick<PlatformHealth, "moves">) {
  if (moves.length === 0) return null;
  return (
    <>
      <h2 className="section">Moves of the balancer</h2>
      <ul className="entries panel moves" aria-label="Moves of the balancer">
        {moves.map(({ topic, partition, before, after, reason }) => (
          <li key={`${topic} ${partition}`}>
            Partition {partition} of <Link href={`/topics/${topic}`}>{topic}</Link> moves from the brokers{" "}
            {before.join(", ")} to {after.join(", ")}, because {moveReasons[reason] ?? reason}.
          </li>
        ))}
        <li>
          <Link href="/cluster#reassignments">Progress of the reassignments</Link>
        </li>
      </ul>
    </>
  );
}

const serverPages: Readonly<Record<string, readonly [title: string, path?: string]>> = {
  registry: ["Schema registry", "/schemas"],
  connect: ["Connect worker", "/connectors"],
  sql: ["SQL server", "/sql"],
  tables: ["Catalog of tables", "/tables"],
  web: ["Gateway for web pages"],
  console: ["Console"],
};

const serverStates = {
  ready: ["Running", "mark good"],
  idle: ["Starts on demand", "mark"],
  starting: ["Starting", "mark warn"],
  restarting: ["Restarting", "mark warn"],
  failed: ["Failed", "mark bad"],
} as const;

export function ServersSection({ servers }: Pick<PlatformHealth, "servers">) {
  if (servers.length === 0) return null;
  return (
    <>
      <h2 className="section">Servers</h2>
      <ScrollableTable label="Servers">
        <thead>
          <tr>
            <th>Server</th>
            <th>State</th>
            <th>Node</th>
            <th>Address</th>
          </tr>
        </thead>
        <tbody>
          {servers.map(({ name, node, state, url }) => {
            const [title, path] = serverPages[name] ?? [name];
            const [label, className] = serverStates[state] ?? [state, "mark"];
            return (
              <tr key={`${node} ${name}`}>
                <th scope="row">{path === undefined ? title : <Link href={path}>{title}</Link>}</th>
                <td>
                  <span className={className}>{label}</span>
                </td>
                <td>{node}</td>
                <td>{url}</td>
              </tr>
            );
          })}
        </tbody>
      </ScrollableTable>
    </>
  );
}
