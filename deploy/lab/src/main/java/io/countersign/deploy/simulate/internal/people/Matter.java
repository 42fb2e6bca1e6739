package io.countersign.deploy.simulate.internal.people;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.List;

/** One request of a {@link PeopleSimulation}, and everything that people have signed about it. */
public final class Matter {
  public final String name;
  public final SignedRequest request;
  public final Octets document;

  /** All approvals, oldest first, including those that the coordinator refused. */
  public final List<Roster.Given> signed = new ArrayList<>();

  /** The approvals that the coordinator accepted and that were not withdrawn. */
  final List<Roster.Given> accepted = new ArrayList<>();

  /** All refusals and withdrawals. */
  final List<String> dissents = new ArrayList<>();

  /** The final state that the coordinator reported; empty until then. */
  public String end = "";

  Matter(String name, SignedRequest request, Octets document) {
    this.name = name;
    this.request = request;
    this.document = document;
  }
}
