/** The log directories of the brokers, and the free space on their volumes. */
import { Type } from "typebox";
import { errorMessageOf } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";
import { describeDisks } from "../../topics/disks.ts";

export const describeDirectories = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  async handle({ admin }) {
    const brokers = await describeDisks(admin);
    const found = brokers.flatMap(({ broker, directories = [] }) =>
      directories.map((directory) => ({ broker, ...directory })),
    );
    return {
      directories: found.flatMap(({ broker, path, replicas, totalBytes, usableBytes, isCordoned }) =>
        replicas === undefined
          ? []
          : [
              {
                broker,
                path,
                isCordoned,
                replicas: replicas.length,
                replicaBytes: replicas.reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0),
                /** Null for brokers before Kafka 3.3, which do not return it. */
                volume: totalBytes < 0 ? null : { totalBytes, usableBytes },
              },
            ],
      ),
      /** Brokers and directories that do not respond. */
      missing: [...brokers, ...found].flatMap(({ error }) => (error === undefined ? [] : [errorMessageOf(error)])),
    };
  },
});
