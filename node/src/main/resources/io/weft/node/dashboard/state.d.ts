// The parts of DashboardState.java that the page reads.

export interface State {
  /** Monotonic. */
  sampledAtMillis: number;
  status: Status;
  hosts: Host[];
  subnets: Subnet[];
  endpointCount: number;
  /** Those that match the search. */
  endpoints: Page<Endpoint>;
  policy: { mode: 'host' | 'endpoint'; spoofed: number; policies: Page<[Rule, ...Rule[]]>; denials: Denial[] | null };
  flows: (Page<Flow> & { gaps: string[] }) | null;
  services: Page<Service>;
  dns: Page<{ network: string; name: string; type: string; values: string[] }>;
  routes: Page<{ network: string; subnet: string; type: string; host: string; state: string }>;
  identities: Page<{ spiffeId: string; network: string; selector: Record<string, string>; hosts: string[]; lapsedHosts: string[] }>;
  events: { time: string; type: string; subject: string; cause: string; failure: boolean }[];
}

export interface Page<T> {
  total: number;
  rows: T[];
}

export interface Status {
  node: string;
  name: string;
  cluster: string;
  version: string;
  driver: string;
  alive: number;
  stale: boolean;
  ageSeconds: number;
  health: 'ok' | 'warn' | 'fail';
  quorum: { available: boolean; voters: number; reachable: number };
  tunnels: { total: number; up: number; degraded: number; connecting: number; down: number };
  warnings: { code: string; level: 'warn' | 'fail'; message: string; remedy: string }[];
}

export interface Host {
  id: string;
  name: string;
  address: string;
  state: 'alive' | 'degraded' | 'suspect' | 'failed';
  role: 'leader' | 'voter' | '';
  endpoints: number;
  tunnel: Tunnel | null;
}

export interface Tunnel {
  state: 'up' | 'degraded' | 'connecting' | 'down';
  /** Negative until measured, as is the loss. */
  rttMillis: number;
  lossPercent: number;
  pathMtu: number;
  path: 'direct' | 'relay' | 'tls';
  via: string[];
  overTls: boolean;
  txBytes: number;
  rxBytes: number;
  lastError: string | null;
}

export interface Subnet {
  network: string;
  subnet: string;
  used: number;
  free: number;
  blocks: number;
  freeBlocks: number;
}

export interface Endpoint {
  id: string;
  name: string;
  network: string;
  addresses: string[];
  host: string;
  labels: string[];
}

export interface Service {
  name: string;
  network: string;
  ip: string;
  ip6?: string;
  host: string | null;
  balancer?: { selector: Record<string, string>; ports: string[]; publish: string[]; algorithm: string; health: string; split?: string };
  groups?: { value: string; share: number; percent: number }[];
  backends?: { name: string; state: string; weight: number; active: boolean }[];
}

export interface Rule {
  name: string;
  network: string;
  select: string;
  from: string | null;
  ports: string | null;
  to: string | null;
  denied: string | null;
}

export interface Flow {
  network: string;
  from: string;
  to: string;
  port: string;
  verdict: string;
  policy: string;
  reason: string | null;
  lastSeenMillis: number;
}

export interface Denial {
  time: string;
  from: string;
  to: string;
  port: string;
  policies: string[];
  reason: string | null;
}
