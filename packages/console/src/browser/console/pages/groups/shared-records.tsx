/** What became of the records of a share group: available, acquired, redelivered and archived. */
import { formatCount } from "../../../look/format.ts";
import type { GroupProgress } from "./format-group.tsx";

export function ShareGroupRecordStates({ partitions }: Pick<GroupProgress, "partitions">) {
  const lag = partitions.reduce((sum, each) => sum + (each.lag ?? 0), 0);
  const known = partitions.flatMap(({ shared, lag: unfinished }) =>
    shared === null ? [] : [{ ...shared, unfinished }],
  );
  const sumOf = (kind: "acquired" | "redelivered" | "archived"): number | null =>
    known.length === 0 ? null : known.reduce((sum, each) => sum + (each[kind] ?? 0), 0);
  // Nobody works on records of a partition without lag.
  const isAcquiredKnown = known.length > 0 && known.every((each) => each.acquired !== null || !each.unfinished);
  const acquired = isAcquiredKnown ? sumOf("acquired") : null;
  return (
    <section aria-labelledby="records">
      <h2 id="records" className="section">
        Records
      </h2>
      <dl className="figures panel shared">
        <Amount
          title={acquired === null ? "Available or acquired" : "Available"}
          about={acquired === null ? "not finished yet" : "wait for a member"}
          count={lag - (acquired ?? 0)}
        />
        <Amount title="Acquired" about="acquired by a member" count={acquired} />
        <Amount title="Redelivered" about="released, and will be delivered again" count={sumOf("redelivered")} />
        <Amount
          title="Archived"
          about="rejected, or over the delivery limit, after the start offset"
          count={sumOf("archived")}
        />
      </dl>
      {known.length > 0 && acquired === null && (
        <p className="quiet small">
          Only the leader of a partition knows which records are acquired, and Kafka has no request for it. The page of
          a Samsa node shows it for the partitions that this node leads.
        </p>
      )}
      {known.length === 0 && lag > 0 && (
        <p className="quiet small">
          Released and archived records are only shown to users with the permission ClusterAction.
        </p>
      )}
    </section>
  );
}

interface AmountProps {
  readonly title: string;
  readonly about: string;
  /** Null if the cluster does not report it. */
  readonly count: number | null;
}

function Amount({ title, about, count }: AmountProps) {
  return (
    <div>
      <dt>{title}</dt>
      <dd>{count === null ? "–" : formatCount(count)}</dd>
      <dd className="about">{about}</dd>
    </div>
  );
}
