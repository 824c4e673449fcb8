/**
 * Copies users, quotas, the settings of groups, and ACLs.
 *
 * Invariant: the standby loses only what this follower has seen in the source before, so it keeps its own users and ACLs.
 */
import type { Acl, Quota } from "@samsa/client/internals";
import { planClusterChanges } from "../../apply/apply-plan.ts";
import { sendBatch, splitIntoBatches } from "../../apply/change-requests.ts";
import { type ClusterSpecFile, formatAcl, formatQuotaEntity } from "../../apply/cluster-file.ts";
import { type ExportedClusterMetadata, exportApi, requireAllSucceeded } from "../../backup/backup-client.ts";
import type { ScramCredential } from "../../backup/manifest.ts";
import { addCredentials, restoreSettings, splitIntoChunks } from "../../backup/restore-metadata.ts";
import { formatTruncatedList } from "../../backup/restore-plan.ts";
import { isRefusal, type Link, problemOf } from "../link.ts";
import { MovedClients } from "./moved-clients.ts";

export class AccessCopier {
  readonly #link: Link;
  /** What the source had at the last copy. */
  #acls: readonly Acl[] = [];
  #quotas: readonly Quota[] = [];
  #salts: ReadonlySet<string> = new Set();
  /** The parts that were refused and named. They are tried again, because permissions change. */
  readonly #skipped = new Set<string>();

  constructor(link: Link) {
    this.#link = link;
  }

  /** Resolves with the temporary failures. ACLs come last, because they may lock out the follower. */
  async copy(target: ExportedClusterMetadata): Promise<string[]> {
    const problems: string[] = [];
    const parts = {
      Users: () => this.#copyUsers(target),
      Quotas: () => this.#copyQuotas(),
      "The settings of groups": () => this.#copyGroupSettings(target),
      ACLs: () => this.#copyAcls(),
    };
    for (const [name, copy] of Object.entries(parts))
      await copy().catch((error: unknown) => {
        if (!isRefusal(error)) return void problems.push(problemOf(error));
        if (!this.#skipped.has(name)) this.#link.warnOnce(`${name} are skipped. ${problemOf(error).split("\n")[0]}`);
        this.#skipped.add(name);
      });
    return problems;
  }

  /** Call it after the source was read, because a promotion may have preceded what was read. */
  async #movedClients(acls: readonly Acl[] | undefined): Promise<MovedClients> {
    return new MovedClients(await this.#link.standby.exportMetadata("any"), acls);
  }

  async #copyUsers(target: ExportedClusterMetadata): Promise<void> {
    const { source, standby, warnOnce } = this.#link;
    const isSamsa = (await source.cluster.connection("any", source.deadline())).offers(exportApi);
    const exported = isSamsa
      ? await source
          .exportMetadata("any")
          .catch((error: unknown) => (isRefusal(error) ? undefined : Promise.reject(error)))
      : undefined;
    if (exported === undefined) {
      const names = (await source.admin.users.describe()).map(({ name }) => name);
      const missing = names.filter((name) => !target.credentials.some((own) => own.name === name));
      if (missing.length > 0)
        warnOnce(
          `The source does not reveal the SCRAM credentials of these users, so create them with samsa users add: ${formatTruncatedList(missing)}.`,
        );
      return;
    }
    const saltOf = ({ name, mechanism, salt }: ScramCredential) => `${name} ${mechanism} ${salt}`;
    const salts = new Set(exported.credentials.map(saltOf));
    const differing = target.credentials.filter((own) => !salts.has(saltOf(own)));
    const moved = await this.#movedClients(await standby.acls());
    const outdated = differing.filter((own) => this.#salts.has(saltOf(own)) && !moved.has(`User:${own.name}`));
    // One request may change a user only once.
    for (const [code, credentials] of Map.groupBy(outdated, ({ mechanism }) => mechanism)) {
      const mechanism = code === 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
      for (const some of splitIntoChunks(credentials))
        requireAllSucceeded(await standby.admin.users.delete(some.map(({ name }) => ({ name, mechanism }))));
    }
    const kept = new Set(differing.filter((own) => !outdated.includes(own)).map(({ name }) => name));
    if (kept.size > 0)
      warnOnce(
        `These users of the standby differ from the source's or are not in it, and are kept: ${formatTruncatedList([...kept])}.`,
      );
    const present = new Set(target.credentials.map(saltOf));
    await addCredentials(
      standby,
      exported.credentials.filter((each) => !kept.has(each.name) && !present.has(saltOf(each))),
    );
    this.#salts = salts;
  }

  async #copyQuotas(): Promise<void> {
    const quotas = await this.#link.source.admin.quotas.describe();
    const declared = new Map<string, ClusterSpecFile["quotas"][number]>();
    for (const [list, isOld] of [
      [this.#quotas, true],
      [quotas, false],
    ] as const)
      for (const { entity, values } of list) {
        const name = formatQuotaEntity(entity);
        const own = Object.entries(values).map(([key, value]) => [key, isOld ? null : value] as const);
        declared.set(name, {
          entity,
          line: 0,
          isAbsent: false,
          values: new Map([...(declared.get(name)?.values ?? []), ...own]),
        });
      }
    await this.#apply({ quotas: [...declared.values()] });
    this.#quotas = quotas;
  }

  async #copyGroupSettings(target: ExportedClusterMetadata): Promise<void> {
    const { source, standby, warnOnce } = this.#link;
    // Before Kafka 4.1 they cannot be listed, and before 4.0 they do not exist.
    const names = await source.admin.configs
      .list("group")
      .catch((error: unknown) => (isRefusal(error) ? [] : Promise.reject(error)));
    const described = await source.admin.configs.describe(names.map((name) => ({ type: "group", name })));
    const settings = requireAllSucceeded(described).map(({ name, configs }) => {
      const own = configs.filter((entry) => entry.source === "DYNAMIC_GROUP_CONFIG");
      return {
        type: "group",
        name,
        configs: Object.fromEntries(own.map((each) => [each.name, each.value ?? ""])),
      } as const;
    });
    await restoreSettings(standby, settings, target, warnOnce);
  }

  async #copyAcls(): Promise<void> {
    const { source, standby, warnOnce } = this.#link;
    const acls = await source.acls();
    if (acls === undefined) return;
    const own = await standby.acls();
    if (own === undefined) {
      if (acls.length > 0)
        warnOnce("ACLs are skipped, because the standby has no authorizer. Set authorizer.class.name.");
      return;
    }
    const names = new Set(acls.map(formatAcl));
    const removed = this.#acls.filter((acl) => !names.has(formatAcl(acl)));
    const moved = await this.#movedClients(own);
    const present = new Set(own.map(formatAcl));
    const changes = [...acls, ...removed]
      .map((acl) => ({ acl, line: 0, isAbsent: !names.has(formatAcl(acl)) }))
      .filter(({ acl, isAbsent }) => isAbsent === present.has(formatAcl(acl)));
    const { applied = [], skipped = [] } = Object.groupBy(changes, ({ acl, isAbsent }) =>
      moved.follows(acl, isAbsent) ? "applied" : "skipped",
    );
    await this.#apply({ acls: applied });
    const notAdded = skipped.filter(({ isAbsent }) => !isAbsent).map(({ acl }) => formatAcl(acl));
    if (notAdded.length > 0)
      warnOnce(
        `These ACLs are not copied, because they concern promoted topics or their users: ${formatTruncatedList(notAdded)}.`,
      );
    const known = new Set([...names, ...applied.map(({ acl }) => formatAcl(acl))]);
    const extra = own.map(formatAcl).filter((name) => !known.has(name));
    if (extra.length > 0)
      warnOnce(`These ACLs of the standby are not in the source, and are kept: ${formatTruncatedList(extra)}.`);
    this.#acls = acls;
  }

  async #apply(part: Partial<ClusterSpecFile>): Promise<void> {
    const { standby, warnOnce } = this.#link;
    const { changes, errors } = await planClusterChanges(standby.admin, {
      topics: [],
      acls: [],
      quotas: [],
      errors: [],
      ...part,
    });
    for (const { message } of errors) warnOnce(`In the standby: ${message}`);
    for (const batch of splitIntoBatches(changes))
      for (const { error } of await sendBatch(standby.admin, batch, { validateOnly: false })) {
        if (error.retriable) throw error;
        warnOnce(`In the standby: ${error.message}`);
      }
  }
}
