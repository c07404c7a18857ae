// The parts of DashboardState.java that the page reads.

export interface State {
  /** Monotonic. */
  sampledAtMillis: number;
  status: Status;
  hosts: Host[];
  subnets: Subnet[];
  endpoints: { total: number; matched: number; rows: Endpoint[] };
  policy: { mode: 'host' | 'endpoint'; spoofed: number; policies: Policy[]; denials: Denial[] | null };
  flows: { total: number; rows: Flow[]; gaps: string[] } | null;
  services: { total: number; rows: Service[] };
  dns: { total: number; rows: { network: string; name: string; type: string; values: string[] }[] };
  events: { time: string; type: string; subject: string; cause: string; failure: boolean }[];
}

export interface Status {
  node: string;
  name: string;
  cluster: string;
  version: string;
  driver: string;
  alive: number;
  health: 'ok' | 'warn' | 'fail';
  quorum: { available: boolean; voters: number; reachable: number };
  tunnels: { total: number; up: number; degraded: number; connecting: number; down: number };
  warnings: { code: string; level: 'warn' | 'fail'; message: string; remedy: string }[];
}

export interface Host {
  id: string;
  name: string;
  address: string;
  state: 'alive' | 'suspect' | 'failed';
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
  balancer: { selector: Record<string, string>; ports: string[]; publish: string[]; algorithm: string; health: string; split?: string };
  groups?: { value: string; share: number; percent: number }[];
  backends: { name: string; state: string; weight: number; active: boolean }[];
}

export interface Policy {
  name: string;
  network: string;
  selector: string;
  rules: string[];
  denied: number | null;
}

export interface Flow {
  network: string;
  from: string;
  to: string;
  port: string;
  verdict: string;
  policies: string[];
  reason: string | null;
}

export interface Denial {
  time: string;
  from: string;
  to: string;
  port: string;
  policies: string[];
  reason: string | null;
}
