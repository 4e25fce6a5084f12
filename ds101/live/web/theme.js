// Gives an output the class "dark" if the editor around it has a dark theme. Elsewhere, the system decides.
export function followTheme(host) {
  const { jpThemeLight, vscodeThemeKind } = document.body.dataset,
    isLight = jpThemeLight ?? vscodeThemeKind?.endsWith("light").toString();
  host.classList.toggle("dark", isLight ? isLight === "false" : matchMedia("(prefers-color-scheme: dark)").matches);
}
