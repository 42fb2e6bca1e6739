package io.countersign.protocol.wire;

/** The payload of a {@link SealedEnvelope}: a message of one of the four protocols. */
public sealed interface WireMessage
    permits DeviceProtocol, AgentProtocol, ServerProtocol, TransferProtocol {}
