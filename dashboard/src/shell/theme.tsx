// Lets the user override the color scheme of the system. The browser remembers the choice.
import { useState } from "preact/hooks";
import { Icon } from "../ui/icons";
import { Menu } from "../ui/menu";

const KEY = "tamada-theme";
const THEMES = { system: "Same as the system", light: "Light", dark: "Dark" };

/** A browser that blocks site data throws when the storage is accessed. The choice then lasts until a reload. */
function withStorage<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}

export function restoreTheme() {
  document.documentElement.dataset.theme = withStorage((storage) => storage.getItem(KEY)) ?? "system";
}

export function ThemeMenu() {
  const [theme, setTheme] = useState(document.documentElement.dataset.theme);
  function choose(name: string) {
    document.documentElement.dataset.theme = name;
    withStorage((storage) => storage.setItem(KEY, name));
    setTheme(name);
  }
  return (
    <Menu label="Theme" class="plain theme" button={<Icon name="theme" />}>
      {Object.entries(THEMES).map(([name, text]) => (
        <button
          key={name}
          type="button"
          role="menuitemradio"
          tabIndex={-1}
          aria-checked={name === theme}
          onClick={() => choose(name)}
        >
          <span class="grow">{text}</span>
          {name === theme && <Icon name="check" />}
        </button>
      ))}
    </Menu>
  );
}
