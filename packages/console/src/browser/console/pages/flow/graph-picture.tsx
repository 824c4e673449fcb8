/** Boxes with arrows between them, from left to right if that fits the window, and otherwise downwards. */
import { type CSSProperties, Fragment, type ReactNode, useMemo } from "react";
import { flowNodeSize, layOutDataFlow } from "./flow-layout.ts";
import { legibleZoom } from "./flow-parts.ts";
import { FlowArrows, useFrameWidth } from "./flow-picture.tsx";
import "./flow.css";

interface GraphPictureProps<Node> {
  readonly label: string;
  readonly className: string;
  readonly nodes: readonly Node[];
  /** Their positions in `nodes`. */
  readonly inputsOf: (node: Node) => readonly number[];
  readonly children: (node: Node, style: CSSProperties) => ReactNode;
}

export function GraphPicture<Node>({ label, className, nodes, inputsOf, children }: GraphPictureProps<Node>) {
  const [frame, frameWidth] = useFrameWidth();
  // A layout is expensive, and the nodes' texts change more often than the shape.
  const shape = JSON.stringify(nodes.map(inputsOf));
  const [horizontal, vertical] = useMemo(() => {
    const inputs: number[][] = JSON.parse(shape);
    const ids = inputs.map((_, index) => String(index));
    const edges = inputs.flatMap((own, index) => own.map((from) => [String(from), String(index)] as const));
    return [layOutDataFlow(ids, edges, false, "unlabelled"), layOutDataFlow(ids, edges, true, "unlabelled")] as const;
  }, [shape]);
  const { width, height, nodes: centres, edges } = horizontal.width * legibleZoom <= frameWidth ? horizontal : vertical;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reached by the keyboard
    <section ref={frame} className={`flow panel ${className}`} aria-label={label} tabIndex={0}>
      <FlowArrows />
      <div style={{ width, height, zoom: Math.min(1, Math.max(legibleZoom, frameWidth / width)) }}>
        <svg width={width} height={height} aria-hidden="true">
          {Array.from(edges, ([key, { path }]) => (
            <path key={key} d={path} />
          ))}
        </svg>
        {Array.from(centres, ([id, { x, y }]) => (
          <Fragment key={id}>{children(nodes[Number(id)] as Node, { left: x, top: y, ...flowNodeSize })}</Fragment>
        ))}
      </div>
    </section>
  );
}
