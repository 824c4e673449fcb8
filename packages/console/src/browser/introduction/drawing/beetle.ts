/** The beetle that carries messages from host to host. */
const namespace = "http://www.w3.org/2000/svg";

export function createSvgElement(name: string, attributes: Readonly<Record<string, string>>): SVGElement {
  const made = document.createElementNS(namespace, name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
  return made;
}

/** Faces to the right. */
export function drawBeetle(): SVGElement {
  const picture = createSvgElement("svg", { viewBox: "0 0 44 30", class: "beetle", "aria-hidden": "true" });
  const legs = ["M13 20 l-4 7", "M20 21 l-1 7", "M27 20 l3 7"];
  picture.append(
    ...legs.map((d, at) => createSvgElement("path", { d, class: `leg leg-${at % 2}` })),
    createSvgElement("path", { d: "M35 10 q4 -6 7 -5 M36 12 q5 -3 7 0", class: "feeler" }),
    createSvgElement("ellipse", { cx: "33", cy: "15", rx: "6", ry: "5.5", class: "head" }),
    createSvgElement("path", { d: "M4 18 q2 -14 15 -14 q11 0 11 14 q-13 6 -26 0 z", class: "shell" }),
    createSvgElement("path", { d: "M11 7 q5 5 4 13 M19 4 q3 8 2 17", class: "seam" }),
    createSvgElement("circle", { cx: "35", cy: "13.5", r: "1.3", class: "eye" }),
  );
  return picture;
}
