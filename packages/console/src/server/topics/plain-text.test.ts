/** The documentation of settings, without the HTML of Apache Kafka's web site. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { htmlToPlainText } from "./plain-text.ts";

test("HTML tags and entities are removed from config descriptions, and placeholders are kept", () => {
  const html = 'Either <code>delete</code> or <a href="#compaction">compact</a>:<ul><li>one</li><li>two</li></ul>';
  assert.equal(htmlToPlainText(html), "Either delete or compact: one two");
  assert.equal(htmlToPlainText("a &lt; b &amp;&amp; c &#39;d&#39; &unknown;"), "a < b && c 'd' &unknown;");
  assert.equal(htmlToPlainText("listener.name.<name>.ssl.* <br/>and more"), "listener.name.<name>.ssl.* and more");
  assert.equal(htmlToPlainText("if a<b and b > c"), "if a<b and b > c");
});
