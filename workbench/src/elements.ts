// The building blocks of the panel and the announcers.

export interface Action {
  /** Text in which backticks enclose code. */
  label: string;
  follow(): void;
}

export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  name: string,
  properties: Partial<HTMLElementTagNameMap[Tag]> = {},
): HTMLElementTagNameMap[Tag] {
  return Object.assign(document.createElement(tag), { className: `ds101-bench-${name}` }, properties);
}
