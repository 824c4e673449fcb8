/**
 * `<samsa-own-cluster>`: the end of the last chapter. The user writes a record into the cluster of the console that
 * serves the page, and finds it there. Without a server, the text in the page's HTML stays.
 */
import { callApi, RefusedError, readApi } from "../console/api.ts";
import { basePath } from "../console/root.ts";
import { createElement } from "./element.ts";
import { isPageOpenedAsFile } from "./engine-client.ts";

const topic = "words";
const group = "me";

export class OwnClusterDemoElement extends HTMLElement {
  readonly #result = createElement("div", { className: "written", role: "status" });

  connectedCallback(): void {
    if (isPageOpenedAsFile) return;
    // The cluster is only queried when somebody reads this.
    this.closest("details")?.addEventListener("toggle", () => void this.#open(), { once: true });
  }

  async #open(): Promise<void> {
    try {
      const { bootstrapServers, isReadOnly } = await readApi("describeConsole", {});
      // The page's own text stays until the cluster responds.
      await readApi("describeCluster", {});
      this.replaceChildren(...(isReadOnly ? readOnly(bootstrapServers) : this.#form(bootstrapServers)));
    } catch (error) {
      // The page's own text shows how to start a cluster.
      const reason = Error.isError(error) ? error.message : String(error);
      this.append(
        createElement("p", { role: "status" }, `The console of this page says: ${reason} `, link("/", "Open it")),
      );
    }
  }

  #form(bootstrapServers: string): HTMLElement[] {
    const word = createElement("input", { className: "field", ariaLabel: "Your first word", value: "once" });
    const write = createElement("button", { className: "button main" }, "Write it");
    const form = createElement("form", { className: "word" }, word, write);
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      void this.#write(word.value, bootstrapServers, write);
    });
    return [
      createElement(
        "p",
        {},
        `This page comes from the console of a real cluster, at ${bootstrapServers}. Write your first record there. It goes into the topic “${topic}”, which is created if there is none.`,
      ),
      form,
      this.#result,
    ];
  }

  async #write(word: string, bootstrapServers: string, write: HTMLButtonElement): Promise<void> {
    write.disabled = true;
    try {
      // A topic that exists is refused, and used.
      await callApi("createTopic", { name: topic, configs: {} });
      const value = btoa(String.fromCharCode(...new TextEncoder().encode(word)));
      const { partition, offset } = await callApi("produceRecord", { topic, key: null, value, headers: [] });
      const command = `npx samsa consume ${topic} --group ${group} --from-beginning --bootstrap-server ${bootstrapServers}`;
      this.#result.replaceChildren(
        createElement(
          "p",
          {},
          `Your record has offset ${offset} in partition ${partition}. `,
          link(`/topics/${topic}?record=${partition}:${offset}`, "See it in the console"),
        ),
        createElement("p", {}, "Now try what you have learned:"),
        createElement(
          "ol",
          {},
          createElement("li", {}, `Read it in the group “${group}”. Run this in a terminal:`, codeOf(command)),
          createElement("li", {}, "Stop the command with Ctrl+C, and write two more words here."),
          createElement("li", {}, "The group has a lag of 2 now. ", link(`/groups/${group}`, "See the group")),
          createElement("li", {}, "Run the command again. It continues after the last record that it has read."),
          createElement(
            "li",
            {},
            "Stop it. On the group’s page, reset the offsets to the start, and run it once more: a replay.",
          ),
        ),
      );
    } catch (error) {
      this.#result.replaceChildren(error instanceof RefusedError ? error.message : String(error));
    }
    write.disabled = false;
  }
}

function readOnly(bootstrapServers: string): HTMLElement[] {
  const text = `This page comes from the console of a real cluster, at ${bootstrapServers}. Choose a topic there, and find its newest record. `;
  return [createElement("p", {}, text, link("/topics", "Open the topics"))];
}

function codeOf(command: string): HTMLElement {
  return createElement("pre", {}, createElement("code", {}, command));
}

function link(path: string, text: string): HTMLElement {
  return createElement("a", { href: `${basePath}${path}` }, text);
}
