// Reads the documents of the Access tab.
import { type Loaded, useDocument } from "../api/documents";
import { useDashboard } from "../shell/context";

/**
 * The documents are not polled, because the audit log would record each request of a revoked token. After a failure, the
 * previous response is dropped, because its reader may have lost access.
 *
 * @param list the field of the response that has the items.
 */
export function useAccessList<T>(path: string, list: string): Loaded<T[]> {
  const { login, version } = useDashboard();
  const { value, error, status } = useDocument<Record<string, T[]>>(path, { login, version });
  // Patroni responds to an unknown path with its status document.
  if (status === 404 || (value && !Array.isArray(value[list])))
    return {
      error: "This member runs a release without tokens and an audit log. Open the dashboard on another member.",
    };
  return error ? { error } : { value: value?.[list] };
}
