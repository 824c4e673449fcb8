/** The question whether a user may do something, with the ACL that decides. The question is part of the URL. */
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { type Answer, ask, type Input } from "../../api.ts";
import { ClusterCommand } from "../../parts/cluster-command.tsx";
import { Labelled } from "../../parts/labelled.tsx";
import { Trouble } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { emptyForm, type RuleForm } from "./new-rules.ts";
import {
  aclInWords,
  actionInWords,
  clusterName,
  type Operation,
  operationArgument,
  operations,
  principalOf,
  type ResourceType,
  resourceTypes,
  userOf,
} from "./rule-words.ts";

type Asked = Input<"explainAccess">;
type Explained = Answer<"explainAccess">;

interface QuestionProps {
  /** Opens the form that allows it; undefined if the console may only read. */
  readonly allow: ((form: RuleForm) => void) | undefined;
}

/** A permission for all operations is one for each of them. */
const operationsAsked = operations.filter((each): each is Operation => each !== "ALL");

const has = <Key extends string>(object: Readonly<Record<Key, string>>, key: string): key is Key =>
  Object.hasOwn(object, key);

export function Question({ allow }: QuestionProps) {
  const [search, changeSearch] = useSearchParams();
  const textOf = (name: string, usual = ""): string => search.get(name) ?? usual;
  const [user, does, on, name] = [textOf("user"), textOf("does", "READ"), textOf("on", "TOPIC"), textOf("name")];
  const operation = operationsAsked.find((each) => each === does) ?? "READ";
  const resourceType: ResourceType = has(resourceTypes, on) ? on : "TOPIC";
  const resourceName = resourceType === "CLUSTER" ? clusterName : name.trim();
  const asked: Asked = { principal: principalOf(user), operation, resourceType, resourceName };
  const isWhole = user.trim() !== "" && resourceName !== "";
  const { data, error } = useQuery({
    queryKey: ["access", asked],
    queryFn: ({ signal }) => ask("explainAccess", asked, signal),
    enabled: isWhole,
    placeholderData: keepPreviousData,
  });
  const field = (key: string) => ({
    className: "field",
    onChange: ({ target }: { readonly target: { readonly value: string } }) =>
      changeSearch((next) => next.set(key, target.value)),
  });
  return (
    <section className="question panel" aria-labelledby="question">
      <h2 id="question">Check permissions</h2>
      <div className="question-fields">
        <Labelled title="User name">
          <input {...field("user")} value={user} placeholder="alice" autoComplete="off" spellCheck={false} />
        </Labelled>
        <Labelled title="Operation">
          <select {...field("does")} value={operation}>
            {operationsAsked.map((each) => (
              <option key={each} value={each}>
                {operationArgument(each)}
              </option>
            ))}
          </select>
        </Labelled>
        <Labelled title="Resource type">
          <select {...field("on")} value={resourceType}>
            {Object.entries(resourceTypes).map(([each, words]) => (
              <option key={each} value={each}>
                {words}
              </option>
            ))}
          </select>
        </Labelled>
        {resourceType !== "CLUSTER" && (
          <Labelled title="Resource name">
            <input {...field("name")} value={name} placeholder="orders" autoComplete="off" spellCheck={false} />
          </Labelled>
        )}
      </div>
      {isWhole && error !== null && <Trouble error={error} />}
      {isWhole && data !== undefined && (
        <Decision asked={asked} explained={data} allow={allow && (() => allow(formFor(asked)))} />
      )}
    </section>
  );
}

/** Consuming and producing take more than one ACL. */
function formFor({ principal, operation, resourceType, resourceName: name }: Asked): RuleForm {
  const form = { ...emptyForm, user: userOf(principal), name, operation, resourceType };
  const isOfRecords = resourceType === "TOPIC" && (operation === "READ" || operation === "WRITE");
  return { ...form, task: !isOfRecords ? "other" : operation === "READ" ? "consume" : "produce" };
}

interface DecisionProps {
  readonly asked: Asked;
  readonly explained: Explained;
  readonly allow: (() => void) | undefined;
}

function Decision({ asked, explained, allow }: DecisionProps) {
  const { isAllowed, because, rule, elsewhere } = explained;
  const { principal, operation, resourceType, resourceName } = asked;
  const answer = isAllowed === null ? "That depends" : isAllowed ? "Yes" : "No";
  const reason = {
    rule: "This ACL decides:",
    "no-rule-allows": "No ACL allows it.",
    "no-rule": "There is no ACL for it.",
    "no-authorizer": "The cluster has no authorizer, so all operations are allowed.",
  }[because];
  const place =
    resourceType === "CLUSTER" ? "cluster" : `${resourceType.toLowerCase().replaceAll("_", "-")}:${resourceName}`;
  return (
    <div className="decision" role="status">
      <p>
        <strong className={isAllowed === true ? "yes" : "no"}>{answer}</strong>: {userOf(principal)}{" "}
        {isAllowed === false ? "may not" : "may"} {actionInWords(operation, asked)}. {reason}
        {isAllowed === null && " If the brokers' allow.everyone.if.no.acl.found is true, it is allowed."}
      </p>
      {rule !== null && <p className="rule">{aclInWords(rule)}</p>}
      {elsewhere.map(({ host, isAllowed: isAllowedThere, rule: other }) => (
        <p key={host}>
          From {host}, {userOf(principal)} {isAllowedThere === true ? "may" : "may not"}
          {other !== null && <>: {aclInWords(other)}</>}.
        </p>
      ))}
      {isAllowed !== true && (
        <p className="quiet small">Users in the brokers' super.users are allowed everything, regardless of ACLs.</p>
      )}
      {isAllowed !== true && rule === null && allow !== undefined && (
        <button type="button" className="button" onClick={allow}>
          Allow it
        </button>
      )}
      <ClusterCommand words={["acls", "explain", principal, operationArgument(operation), place]} />
    </div>
  );
}
