/**
 * The keys of objects. They have the first offset of their records, so that a repeated write replaces its object.
 *
 * Invariant: the records of different topics never get the same key, also if a transform gives these the same name, or
 * if a topic is deleted and created again.
 */

import { type ObjectStore, ObjectStoreError, objectContentFromBytes, type StoredObject } from "@samsa/env";
import { createProblem } from "@samsa/health/problems";
import { keepsOriginalFolder } from "../../compat/s3-folders.ts";
import type { SinkContext, SinkRecord } from "../../connector/index.ts";
import { problemReporterOf } from "../../problems/problem-reporter.ts";
import type { s3SettingDefinitions } from "./settings.ts";

export interface ObjectSourcePartition {
  readonly folder: string;
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly firstOffset: number;
}

export interface OpenedObjectStore {
  readonly store: ObjectStore;
  /** Of all keys. */
  readonly prefix: string;
}

export class S3ObjectKeys {
  readonly #context: SinkContext<typeof s3SettingDefinitions>;
  readonly #opened: OpenedObjectStore;
  readonly #firstIds = new Map<string, string>();
  readonly #keepsFolder = new Map<string, boolean>();
  #mayList = true;

  constructor(context: SinkContext<typeof s3SettingDefinitions>, opened: OpenedObjectStore) {
    this.#context = context;
    this.#opened = opened;
  }

  /** `isUpgraded`: the stored configuration lacks `samsa.version`, so existing objects decide the folder. */
  async folderOf({ topic: routed, originalTopic: topic }: SinkRecord, isUpgraded = false): Promise<string> {
    const chosen = this.#context.config["folder.topic"]?.toLowerCase();
    if (chosen !== undefined || !isUpgraded) return chosen === "original" ? topic : routed;
    const keeps =
      this.#keepsFolder.get(topic) ??
      (await keepsOriginalFolder(topic, {
        has: async (parts) => (await this.findFirst(this.#join(parts))) !== undefined,
        mark: (parts) => this.#mark(this.#join(parts), `The choice of the folder of ${topic} could not be stored`),
      }));
    this.#keepsFolder.set(topic, keeps);
    return keeps ? topic : routed;
  }

  /** Returns the key without the suffix of the format. */
  async keyOf({ folder, topic, topicId, partition, firstOffset }: ObjectSourcePartition): Promise<string> {
    const { config } = this.#context;
    const offset = String(firstOffset).padStart(config["filename.offset.zero.pad.width"], "0");
    const firstId = this.#firstIds.get(topic) ?? (await this.#firstIdOf(topic, topicId));
    this.#firstIds.set(topic, firstId);
    const file = [topic, partition, offset, ...(firstId === topicId ? [] : [topicId])].join(config["file.delim"]);
    return this.#join([folder, `partition=${partition}`, file]);
  }

  /** Returns the key for the former content of an object. Query engines skip names that begin with `_`. */
  replacedKeyOf(key: string, nowMs: number): string {
    return this.#join(["_replaced", String(nowMs), key.slice(this.#join([]).length).replace(/^\//, "")]);
  }

  /** Returns the first object whose key has the prefix, or undefined if there is none or the user may not list. */
  async findFirst(prefix: string): Promise<StoredObject | undefined> {
    try {
      if (this.#mayList) for await (const stored of this.#opened.store.list(prefix)) return stored;
    } catch (error) {
      // Expired credentials have other codes.
      if (!(error instanceof ObjectStoreError && error.message.includes("AccessDenied"))) throw error;
      this.#mayList = false;
      problemReporterOf(this.#context).raise(
        createProblem(
          "risky-setting",
          "",
          `The sink may not list ${prefix}, so it can replace earlier objects unnoticed if a topic is recreated or loses records. Allow s3:ListBucket for its folder, and restart it.`,
        ),
      );
    }
    return undefined;
  }

  #join(parts: readonly string[]): string {
    const { config } = this.#context;
    const all = [config["topics.dir"], ...parts].filter((part) => part !== "");
    return this.#opened.prefix + all.join(config["directory.delim"]);
  }

  /** The id of the first topic of this name that was written here. Query engines skip names that begin with `_`. */
  async #firstIdOf(topic: string, topicId: string): Promise<string> {
    // An empty object with the id in its key needs no permission to read objects.
    const marker = this.#join(["_topic-ids", topic, "id="]);
    const first = await this.findFirst(marker);
    if (first !== undefined || !this.#mayList) return first?.key.slice(marker.length) ?? topicId;
    await this.#mark(
      marker + topicId,
      `The id of ${topic} could not be stored, so its objects will be overwritten if the topic is recreated`,
    );
    return topicId;
  }

  async #mark(key: string, warning: string): Promise<void> {
    await this.#opened.store.put(key, objectContentFromBytes(Buffer.alloc(0))).catch((error: unknown) => {
      if (!(error instanceof ObjectStoreError) || error.problem !== "refused") throw error;
      this.#context.logger.warn(`${warning}: ${error.message}`);
    });
  }
}
