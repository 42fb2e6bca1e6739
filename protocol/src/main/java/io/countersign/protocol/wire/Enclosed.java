package io.countersign.protocol.wire;

import io.countersign.protocol.thresholdrsa.Octets;

/** Carries a message whose type is internal, so that a release does not freeze it as API. */
record Enclosed(String type, Octets payload) implements DeviceProtocol {}
