/**
 * 0.11 does not know `DeferredChanges`, and would publish a partition that is half renumbered. It parses the
 * first item of a view's stored passage as JSON, so with this text before it the view fails there, and shows the text.
 */
export const unfinishedWindowNote = "REFRESH this view";
