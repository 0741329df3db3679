// Shares the cluster's state, the login and the dialog with all tabs.
import { type ComponentChild, createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Login } from "../api/requests";
import type { ClusterEvent, Operation, Overview, Region } from "../api/types";

export interface Dashboard {
  cluster: Overview;
  /** Why `cluster` is out of date. */
  error?: string;
  events: ClusterEvent[];
  operations: Operation[];
  /** Absent unless the cluster is linked with another region. */
  region?: Region;
  login?: Login;
  setLogin: (login?: Login) => void;
  /** Changes after each cluster event and each action, so that documents are read again. */
  version: string;
  refresh: () => void;
  open: (title: string, content: ComponentChild) => void;
  close: () => void;
}

export const DashboardContext = createContext<Dashboard | undefined>(undefined);

export function useDashboard(): Dashboard {
  return useContext(DashboardContext) as Dashboard;
}

/** Returns this region if it accepts no writes. The other region then manages the databases and the backups. */
export function useReadOnlyRegion(): Region | undefined {
  const { region } = useDashboard();
  return region?.role === "primary" ? undefined : region;
}
