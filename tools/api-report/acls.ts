/**
 * The ACLs of servers and applications. The API report and the manual have this list, and `acls.slow.test.ts` grants
 * only the required ones. A new need is a break, unless it has a fallback, which `without` describes.
 */
import { input, type Report, required } from "./report.ts";

type ResourceType = "topic" | "group" | "transactional-id" | "cluster";
/** A name with `*` is a prefix. Words in capitals stand for the user's own names. */
type Need = readonly [type: ResourceType, names: string, operations: string, without?: string];

interface UserNeeds {
  readonly title: string;
  readonly introduction: string;
  readonly needs: readonly Need[];
}

const boundaries = "[Transaction boundaries](change-capture.md#transaction-boundaries)";

/** By the name of the server. */
export const neededAcls: Readonly<Record<string, UserNeeds>> = {
  sql: {
    title: "A SQL server's user",
    introduction: "`SERVICE` is `default_` by default, and `TOPIC` is that of each stream, table and view.",
    needs: [
      ["topic", "_samsa-sql-SERVICE* TOPIC", "ALL"],
      ["group", "_samsa-sql-SERVICE*", "ALL"],
      ["transactional-id", "_samsa-sql-SERVICE*", "ALL"],
      ["cluster", "", "DESCRIBE DESCRIBE_CONFIGS"],
      ["topic", "_samsa-source-*", "READ", `${boundaries} are not used`],
      ["topic", "_samsa-source-*", "WRITE", "A fresh read waits for a source's heartbeat"],
    ],
  },
  connect: {
    title: "A Connect worker's user",
    introduction: "`TOPIC` is each topic of its connectors. The other names are the defaults.",
    needs: [
      ["topic", "connect-configs connect-offsets connect-status TOPIC", "CREATE READ WRITE"],
      ["group", "connect-*", "READ"],
      ["transactional-id", "connect-cluster-*", "WRITE"],
      ["topic", "_samsa-source-*", "CREATE READ WRITE", `${boundaries} are not published`],
      ["topic", "_samsa-source-*", "DELETE", "A deleted source leaves its progress topic"],
      [
        "topic",
        "TOPIC",
        "DESCRIBE_CONFIGS ALTER_CONFIGS",
        "[Existing topics](database-copies.md#permissions) are not adapted",
      ],
    ],
  },
  registry: {
    title: "A schema registry's user",
    introduction: "It needs CREATE only for the first start. The transactional id lets only one registry write.",
    needs: [
      ["topic", "_schemas", "CREATE READ WRITE DESCRIBE DESCRIBE_CONFIGS"],
      ["group", "schema-registry", "READ"],
      ["transactional-id", "schema-registry-_schemas", "WRITE"],
    ],
  },
  tables: {
    title: "A reader of Iceberg tables",
    introduction: "The tables server works as its node. [Changes of a table](iceberg.md#logins) need more.",
    needs: [["topic", "TOPIC", "READ"]],
  },
  console: {
    title: "A user of the console",
    introduction:
      "The console works as the user who has logged in, so its own user needs no ACL. These let a user create, inspect, write and read a topic, and see the lag of a group.",
    needs: [
      ["topic", "TOPIC", "CREATE READ WRITE DESCRIBE_CONFIGS"],
      ["group", "GROUP", "DESCRIBE"],
    ],
  },
  streams: {
    title: "Streams applications",
    introduction: "`--owner` covers an application whose id and topics have the prefix. Otherwise it needs these ACLs.",
    needs: [
      ["topic", "INPUT", "READ"],
      ["topic", "OUTPUT", "WRITE"],
      ["topic", "APPLICATION_ID-*", "CREATE READ WRITE DELETE"],
      ["group", "APPLICATION_ID", "READ"],
      ["transactional-id", "APPLICATION_ID*", "WRITE"],
      [
        "topic",
        "APPLICATION_ID-*",
        "ALTER_CONFIGS",
        "Changelogs keep a retention, which can delete [open windows](expiry.md#open-windows)",
      ],
    ],
  },
};

/** An item is `acl SERVER TYPE:NAME:OPERATION`. */
export function addAcls(report: Report): void {
  for (const [server, { needs }] of Object.entries(neededAcls)) {
    report.add(`acl ${server}`, input);
    for (const [type, names, operations, without] of needs)
      for (const name of names.split(" "))
        for (const operation of operations.split(" "))
          report.add(`acl ${server} ${type}:${name}:${operation}`, without === undefined && required);
  }
}

/** Replaces the generated part of docs/reference/permissions.md. */
export function withAclTables(page: string): string {
  const sections = Object.values(neededAcls).map(({ title, introduction, needs }) => {
    const rows = needs.map(([type, names, operations, without = "Required"]) => {
      const quoted = names.split(" ").map((name) => `\`${name}\``);
      const resource = type === "cluster" ? "the cluster" : `${type.replace("-", " ")} ${quoted.join(", ")}`;
      return `| ${resource} | ${operations.replaceAll(" ", ", ")} | ${without} |\n`;
    });
    return `### ${title}\n\n${introduction}\n\n| resource | operations | without them |\n|---|---|---|\n${rows.join("")}\n`;
  });
  const [start, end] = ["<!-- generated from tools/api-report/acls.ts -->\n\n", "<!-- end of the generated part -->"];
  const [from, to] = [page.indexOf(start), page.indexOf(end)];
  if (from < 0 || to < from) throw new Error("The page of permissions lacks the marks of its generated part.");
  return page.slice(0, from + start.length) + sections.join("") + page.slice(to);
}
