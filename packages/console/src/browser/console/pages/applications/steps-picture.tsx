/** The calls of an application's program as a picture. A step links to its store, or else to its topic. */
import { type CSSProperties, useMemo } from "react";
import { Link } from "wouter";
import type { ApiResult } from "../../api.ts";
import { flowNodeSize, layOutDataFlow } from "../flow/flow-layout.ts";
import { legibleZoom } from "../flow/flow-parts.ts";
import { FlowArrows, useFrameWidth } from "../flow/flow-picture.tsx";
import "../flow/flow.css";

type Step = ApiResult<"describeApplication">["steps"][number];

export function StepsPicture({ steps }: { readonly steps: readonly Step[] }) {
  const [frame, frameWidth] = useFrameWidth();
  const [horizontal, vertical] = useMemo(() => {
    const ids = steps.map((_, index) => String(index));
    const edges = steps.flatMap(({ parents }, index) => parents.map((from) => [String(from), String(index)] as const));
    return [layOutDataFlow(ids, edges, false, "unlabelled"), layOutDataFlow(ids, edges, true, "unlabelled")] as const;
  }, [steps]);
  const { width, height, nodes, edges } = horizontal.width * legibleZoom <= frameWidth ? horizontal : vertical;
  return (
    <>
      <h2 className="section">Steps</h2>
      <section ref={frame} className="flow panel steps" aria-label="Steps">
        <FlowArrows />
        <div style={{ width, height, zoom: Math.min(1, Math.max(legibleZoom, frameWidth / width)) }}>
          <svg width={width} height={height} aria-hidden="true">
            {Array.from(edges, ([key, { path }]) => (
              <path key={key} d={path} />
            ))}
          </svg>
          {Array.from(nodes, ([id, { x, y }]) => (
            <StepNode
              key={id}
              step={steps[Number(id)] as Step}
              steps={steps}
              style={{ left: x, top: y, ...flowNodeSize }}
            />
          ))}
        </div>
      </section>
    </>
  );
}

interface StepNodeProps {
  readonly step: Step;
  readonly steps: readonly Step[];
  readonly style: CSSProperties;
}

function StepNode({ step: { method, name, location, parents, reads, writes, stores }, steps, style }: StepNodeProps) {
  const topics = [...reads, ...writes];
  const [[topic], [store]] = [topics, stores];
  const call = [method, topics.join(", ") || name].filter(Boolean).join(" ");
  const storeText = store && `store ${stores.join(", ")}`;
  const before = parents.map((index) => `After ${steps[index]?.method} ${steps[index]?.location ?? ""}`);
  const props = { style, title: [call, location, storeText, ...before].filter(Boolean).join("\n") };
  const content = (
    <>
      <span className="flow-kind">{location?.replace(/^.{2,}(.{21})$/, "…$1")}</span>{" "}
      <span className="flow-name">{call}</span> <span className="flow-kind">{storeText}</span>
    </>
  );
  const showStores = () => document.getElementById("stores")?.scrollIntoView();
  if (store !== undefined)
    return (
      <Link
        {...props}
        className="flow-node application"
        href={`~${window.location.pathname}?store=${encodeURIComponent(store)}`}
        onClick={showStores}
      >
        {content}
      </Link>
    );
  if (topic === undefined)
    return (
      <div {...props} className="flow-node plain">
        {content}
      </div>
    );
  return (
    <Link {...props} className="flow-node" href={`/topics/${encodeURIComponent(topic)}`}>
      {content}
    </Link>
  );
}
