/**
 * Splits a view's dataflow at its repartitions into *stages*. Each stage becomes a sub-topology that reads one topic.
 * `SELECT k, count(*) FROM s GROUP BY k` has two stages: `source-1` reads s and combines its rows, and `stage-1` reads
 * the repartition topic and stores the counts. The root is a repartition too, which stands for the view's topic.
 */
import { allNodes, type DataflowNode, type RepartitionNode, type ScanNode } from "../../dataflow/nodes.ts";

export interface Stage {
  readonly name: string;
  /** The topic of a source, or the stage's own repartition topic. */
  readonly topic: string;
  /** Its trees of nodes, each with the repartition that gets its rows. Only a source's stage has several. */
  readonly outlets: { readonly node: DataflowNode; readonly to: RepartitionNode }[];
  readonly nodes: DataflowNode[];
}

/** The stages of sources come first. Each other stage comes after the stages that write to it. */
export function stagesOf(root: RepartitionNode): Stage[] {
  const ofSources = new Map<string, Stage>();
  const others: Stage[] = [];
  for (const to of allNodes(root).filter((node) => node.type === "repartition"))
    for (const node of to.inputs) {
      const nodes = localNodes(node);
      const source = scansOf({ nodes })[0]?.source.topic;
      const name = source === undefined ? `stage-${others.length + 1}` : `source-${ofSources.size + 1}`;
      const stage = ofSources.get(source ?? "") ?? {
        name,
        topic: source ?? `${name}-repartition`,
        outlets: [],
        nodes: [],
      };
      stage.outlets.push({ node, to });
      stage.nodes.push(...nodes);
      if (source === undefined) others.push(stage);
      else ofSources.set(source, stage);
    }
  return [...ofSources.values(), ...others];
}

export function scansOf({ nodes }: Pick<Stage, "nodes">): ScanNode[] {
  return nodes.filter((node) => node.type === "scan");
}

export function inletsOf({ nodes }: Stage): RepartitionNode[] {
  return nodes.filter((node) => node.type === "repartition");
}

function localNodes(node: DataflowNode): DataflowNode[] {
  return node.type === "operator" ? [...node.inputs.flatMap(localNodes), node] : [node];
}
