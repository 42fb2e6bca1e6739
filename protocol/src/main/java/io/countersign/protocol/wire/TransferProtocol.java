package io.countersign.protocol.wire;

import io.countersign.protocol.thresholdrsa.Octets;

/**
 * Messages with which a coordinator sends content that does not fit into one envelope to a device
 * or an approvers' node. It sends one {@link ContentPiece} at a time and waits for {@link
 * ContentReceived}, so other messages queue behind one piece at most. Then it sends each message
 * that carries the content as {@link Detached}. Only nodes that read records of version 3 get them.
 *
 * <p>{@code id} is the SHA-256 hash of the content. It only names the transfer: the recipient
 * checks the content against the signed request, as it does any other.
 */
public sealed interface TransferProtocol extends WireMessage {
  /**
   * A part of the content. An empty one asks how much has arrived.
   *
   * @param size of the whole content, in bytes
   */
  record ContentPiece(Octets id, int size, int offset, Octets bytes) implements TransferProtocol {}

  /**
   * The reply to a piece.
   *
   * @param length the number of bytes that have arrived, from the start
   */
  record ContentReceived(Octets id, int length) implements TransferProtocol {}

  /**
   * A message whose content was sent before it.
   *
   * @param type the message's type name
   * @param payload the message in CBOR, without its content
   */
  record Detached(Octets id, String type, Octets payload) implements TransferProtocol {}
}
