/**
 * Who may connect: the version, the ids, the certificate and the ensemble of the other end. It also logs the refusals
 * of both ends.
 */

import { PEER_PROTO } from "@rookery/protocol/internal/peer";
import type { Hello } from "@rookery/protocol/peer";
import { addressesOf, hasSeveralAddresses, hostsOf, isCallable } from "../ensemble/addresses.ts";
import { UPGRADE_PATHS } from "../ensemble/remedy.ts";
import type { EnsembleMember } from "../options.ts";
import type { Proof } from "../secure/acceptor.ts";
import type { Admission } from "./admission.ts";
import { ProofCheck } from "./ensemble-proof.ts";
import type { PeerMeshOptions } from "./mesh-options.ts";
import type { PeerConnection, Plane } from "./peer-connection.ts";
import { type Rejection, rejection } from "./rejection.ts";
import type { Roster } from "./roster.ts";

/** How long until the same refusal is logged again, in milliseconds. */
const REPEAT_MS = 30_000;
/** How many different reasons are logged for one peer in that time. */
const REASONS_MAX = 4;

export class HandshakeChecks {
  /** The lowest version of the peer protocol that is offered. */
  protoMin: number = PEER_PROTO.min;
  readonly protoMax: number;
  private readonly proofs = new ProofCheck();
  private readonly logged = new Map<number, readonly { readonly reason: string; readonly atMs: number }[]>();

  constructor(
    private readonly options: PeerMeshOptions,
    private readonly peers: Roster,
    private readonly admission: Admission,
  ) {
    this.protoMax = options.protoMax ?? PEER_PROTO.max;
  }

  helloTo(toSid: number, plane: Plane, connection: PeerConnection): Hello {
    const { sid, configHash, bootId, founders } = this.options;
    const proof = connection.dialled ? connection.proofOf(sid, founders?.() ?? []) : undefined;
    return {
      type: "hello",
      protoMin: this.protoMin,
      protoMax: this.protoMax,
      ...this.admission.introduction,
      configHash,
      fromSid: sid,
      toSid,
      bootId,
      plane,
      ...(proof && { proof }),
    };
  }

  /** The first check of any hello, since the other rejection reasons could reveal something to a stranger. */
  checkCaller({ protoMin, protoMax, fromSid }: Hello, { dialled, proof }: PeerConnection): Rejection | undefined {
    const { sid: self, security } = this.options;
    const stranger = dialled || proof === undefined ? undefined : security?.rejectionReason(proof);
    if (stranger !== undefined) return rejection(stranger);
    if (protoMin <= this.protoMax && protoMax >= this.protoMin) return undefined;
    return rejection(
      `server ${fromSid} speaks version ${range(protoMin, protoMax)} of the peer protocol and server ${self} version ` +
        `${range(this.protoMin, this.protoMax)}, so a rolling upgrade is not possible: ` +
        (protoMax < this.protoMin ? UPGRADE_PATHS : "follow the upgrade notes of the newer release"),
    );
  }

  /** The checks of a hello that asks for a connection. */
  checkHello(hello: Hello, connection: PeerConnection): Rejection | undefined {
    const { dialled } = connection;
    const { fromSid } = hello;
    const line = this.peers.members.find((member) => member.sid === fromSid);
    return this.admission.check(hello, {
      dialled,
      wrongId: this.checkIds(hello, connection),
      mismatch: this.mismatchOf(hello, connection),
      stranger: this.checkMembership(fromSid, line),
      isProven: () => this.provesMembership(connection, hello),
      connectedBootId: this.bootIdOf(fromSid),
    });
  }

  /** Why the caller's certificate does not fit the server that it claims to be, if it does not. */
  mismatchOf({ fromSid }: Hello, { dialled, proof }: PeerConnection): string | undefined {
    const line = this.peers.members.find((member) => member.sid === fromSid);
    return dialled || proof === undefined ? undefined : this.certificateMismatch(fromSid, line, proof);
  }

  /** Repeats the checks whose outcome another handshake may have changed since this one's hello. */
  checkEstablished(hello: Hello, { dialled }: PeerConnection): Rejection | undefined {
    return (
      this.admission.checkEnsemble(hello) ?? this.admission.checkProcess(hello, dialled, this.bootIdOf(hello.fromSid))
    );
  }

  /** Why a connection must end now that the configuration has this line for its peer. */
  recheck(member: EnsembleMember, connection: PeerConnection): string | undefined {
    const { dialled, proof, hello } = connection;
    const isProven =
      dialled || proof === undefined || (hello !== undefined && this.provesMembership(connection, hello));
    const identityMismatch = isProven ? undefined : this.identityMismatch(proof, member);
    if (identityMismatch !== undefined) this.log(member.sid, identityMismatch);
    // A server whose port changes on the same host is still the same server, and opens the new port as soon as it
    // learns of it.
    const isElsewhere = dialled && !addressesOf(member).some(({ host }) => host === connection.host);
    return identityMismatch ?? (isElsewhere ? "the other member has another address now" : undefined);
  }

  objectionToMembers(members: readonly EnsembleMember[]): string | undefined {
    const takesSeveral = this.options.multiAddress === true || this.peers.members.some(hasSeveralAddresses);
    if (!takesSeveral && members.some(hasSeveralAddresses))
      return "several addresses for a server need multiAddress.enabled=true";
    for (const member of members.filter(isCallable)) {
      const { sid } = member;
      const hosts = hostsOf([member]).join();
      if (this.peers.members.some((before) => before.sid === sid && hostsOf([before]).join() === hosts)) continue;
      const proof = this.peers.get(sid)?.connections.control?.proof;
      const identityMismatch = proof && this.identityMismatch(proof, member);
      if (identityMismatch !== undefined) return identityMismatch;
    }
    return undefined;
  }

  /** Why a caller cannot be this member. A certificate for one of its hosts is enough. */
  identityMismatch(proof: Proof, member: EnsembleMember): string | undefined {
    const mismatches = hostsOf([member]).map((host) =>
      this.options.security?.identityMismatch(proof, { sid: member.sid, host }),
    );
    return mismatches.includes(undefined) ? undefined : mismatches[0];
  }

  /**
   * The same refusal comes with each new call. It is logged when it is new, and then at long intervals. Returns whether
   * it was logged.
   */
  log(sid: number, reason: string): boolean {
    const nowMs = this.options.runtime.monotonicMs();
    // Two servers that reject each other alternate between two reasons.
    const recent = (this.logged.get(sid) ?? []).filter(({ atMs }) => nowMs - atMs < REPEAT_MS);
    if (recent.length >= (sid === 0 ? 1 : REASONS_MAX) || recent.some((each) => each.reason === reason)) return false;
    this.logged.set(sid, [...recent, { reason, atMs: nowMs }]);
    this.options.logger.warn(
      { code: sid === 0 ? "PEER_UNKNOWN" : "PEER_REJECTED", sid, reason },
      sid === 0 ? "rejected an unknown caller on the peer port" : "cannot establish a peer connection",
    );
    return true;
  }

  /** Resets the rate limit, so that this server's next refusal is logged. */
  onConnected(sid: number): void {
    this.logged.delete(sid);
  }

  private checkIds({ fromSid, toSid }: Hello, { dialled, sid }: PeerConnection): string | undefined {
    const { sid: self } = this.options;
    const mismatch = "the server lines and the myid files do not fit together";
    if (toSid !== self) return `this is server ${self}, not server ${toSid}: ${mismatch}`;
    if (dialled && fromSid !== sid)
      return `server ${fromSid} answers where server ${self} expects server ${sid}: ${mismatch}`;
    return fromSid === self ? `two servers have the id ${self}: every server needs a myid of its own` : undefined;
  }

  private checkMembership(sid: number, line: EnsembleMember | undefined): string | undefined {
    const { peers, options } = this;
    // A server that was down during a reconfig may not know that the other has become a voter.
    if (peers.isOpen) return undefined;
    if (peers.areObservers(sid))
      return `servers ${sid} and ${options.sid} are observers, which do not connect to each other: the server lines differ`;
    if (line !== undefined) return undefined;
    return `server ${sid} is not in the configuration of server ${options.sid}: add its server line, or set reconfigEnabled on both`;
  }

  private bootIdOf(sid: number): number | undefined {
    const control = this.peers.get(sid)?.connections.control;
    return control?.ended ? undefined : control?.hello?.bootId;
  }

  /**
   * Whether the caller has the data of this ensemble. This server may have missed a reconfig, and its list then lacks
   * the caller or names another host.
   */
  private provesMembership(connection: PeerConnection, { fromSid, proof }: Hello): boolean {
    const { founders, runtime } = this.options;
    const caller = connection.proof?.certificate?.subject ?? "";
    const right = connection.proofOf(fromSid, founders?.() ?? []);
    return this.peers.isOpen && this.proofs.accepts(caller, proof, right, runtime.monotonicMs());
  }

  /**
   * Why the caller's certificate does not fit the server that it claims to be, or any server. The text is for
   * operators.
   */
  private certificateMismatch(sid: number, line: EnsembleMember | undefined, proof: Proof): string | undefined {
    const { security, loginDemanded } = this.options;
    if (line !== undefined) return this.identityMismatch(proof, line);
    // An authenticated caller knows a secret that no client knows.
    // mutation: guest-needs-server-certificate
    if (loginDemanded === true || security?.couldBeServer(proof, this.peers.members.flatMap(addressesOf)) !== false)
      return undefined;
    return (
      `server ${sid} is not in the configuration of this ensemble, and a client could have its certificate: ` +
      `let it in with "reconfig -add server.${sid}=…"`
    );
  }
}

function range(min: number, max: number): string {
  return min === max ? `${min}` : `${min} to ${max}`;
}
