package io.countersign.client.internal.pkcs11;

import io.countersign.client.internal.tool.Message;
import io.countersign.client.internal.tool.ToolKey;
import io.countersign.client.internal.tool.ToolSigner;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.SampleKey;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.util.List;
import java.util.stream.Stream;

/** Fuzz targets for p11-kit's RPC protocol. */
public final class RpcParts implements ToolSigner {
  private static final long SESSION = 1;

  private RpcParts() {}

  @Override
  public List<ToolKey> keys() {
    return List.of(new ToolKey("main", SampleKey.PUBLIC, List.of()));
  }

  @Override
  public Octets sign(ToolKey key, Message message) {
    return Octets.of(new byte[256]);
  }

  /** Returns a part for the stream of a whole connection, from which each call can be reached. */
  public static Part connection() {
    byte[] pss = new RpcWriter().ulong(0x250).ulong(2).ulong(32).toByteArray();
    byte[] searching =
        stream(
            call(Call.GET_INFO),
            call(Call.GET_SLOT_LIST).oneByte(1).uint32(4),
            call(Call.GET_SLOT_INFO).ulong(TokenCalls.SLOT),
            call(Call.GET_TOKEN_INFO).ulong(TokenCalls.SLOT),
            call(Call.GET_MECHANISM_LIST).ulong(TokenCalls.SLOT).uint32(9),
            call(Call.GET_MECHANISM_INFO).ulong(TokenCalls.SLOT).ulong(0x40),
            inSession(Call.GET_SESSION_INFO),
            inSession(Call.LOGIN).ulong(1).array(new byte[4]),
            inSession(Call.FIND_OBJECTS_INIT)
                .uint32(1)
                .uint32(Attribute.CLASS.type)
                .oneByte(1)
                .uint32(8)
                .ulong(2),
            inSession(Call.FIND_OBJECTS).uint32(9),
            inSession(Call.FIND_OBJECTS_FINAL),
            inSession(Call.GET_ATTRIBUTE_VALUE)
                .ulong(1)
                .uint32(1)
                .uint32(Attribute.MODULUS.type)
                .uint32(512),
            inSession(Call.LOGOUT),
            inSession(Call.CLOSE_SESSION),
            call(Call.FINALIZE));
    byte[] signing =
        stream(
            inSession(Call.SIGN_INIT).uint32(0x40).uint32(-1).ulong(1),
            inSession(Call.SIGN).array(Scene.DOCUMENT).uint32(512),
            inSession(Call.SIGN_INIT).uint32(0x43).bytes(pss).ulong(1),
            inSession(Call.SIGN_UPDATE).array(Scene.DOCUMENT),
            inSession(Call.SIGN_FINAL).uint32(512),
            inSession(Call.SIGN_INIT).uint32(0x1).uint32(-1).ulong(1),
            inSession(Call.SIGN).array(new byte[51]).uint32(512));
    Token token = new Token(new RpcParts());
    return Part.of(
            Form.OCTETS,
            bytes -> {
              try (TokenCalls calls = new TokenCalls(token, line -> {})) {
                RpcConnection.serve(
                    new ByteArrayInputStream(bytes), OutputStream.nullOutputStream(), calls);
              }
            },
            searching,
            signing)
        .refusing(ProtocolException.class, EOFException.class);
  }

  private static RpcWriter call(Call call) {
    return RpcWriter.message(call.id, call.request);
  }

  private static RpcWriter inSession(Call call) {
    return call(call).ulong(SESSION);
  }

  private static byte[] stream(RpcWriter... calls) {
    RpcWriter out = new RpcWriter().oneByte(0);
    Stream.concat(
            Stream.of(
                call(Call.INITIALIZE)
                    .array(Scene.utf8(TokenCalls.HANDSHAKE))
                    .oneByte(0)
                    .array(new byte[1]),
                call(Call.OPEN_SESSION).ulong(TokenCalls.SLOT).ulong(4)),
            Stream.of(calls))
        .forEach(call -> out.uint32(1).uint32(0).string(call.toByteArray()));
    return out.toByteArray();
  }
}
