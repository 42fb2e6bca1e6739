package io.countersign.client.internal.pkcs11;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.tool.Message;
import io.countersign.client.internal.tool.RecordingSigner;
import io.countersign.client.internal.tool.ToolKey;
import io.countersign.client.internal.tool.ToolSigner;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenCallsIT {
  private static final long SESSION = 1;
  private static final long PRIVATE_KEY = 1;
  private static final long PUBLIC_KEY = 2;
  private static final byte[] TEXT = {1, 2, 3};
  private static final String DIGEST = Octets.of(TEXT).sha256().hex();
  private static final String SHA256_INFO = "3031300d060960864801650304020105000420";
  private static final byte[] NO_PARAMETER = {-1, -1, -1, -1};

  private final RecordingSigner ring = new RecordingSigner();
  private final List<String> told = new ArrayList<>();
  private TokenCalls calls = new TokenCalls(new Token(ring), told::add);

  static RpcWriter call(Call call) {
    return RpcWriter.message(call.id, call.request);
  }

  static RpcWriter initialize() {
    byte[] handshake = TokenCalls.HANDSHAKE.getBytes(StandardCharsets.US_ASCII);
    return call(Call.INITIALIZE).array(handshake).oneByte(0).array(new byte[1]);
  }

  static RpcWriter openSession() {
    return call(Call.OPEN_SESSION).ulong(TokenCalls.SLOT).ulong(4);
  }

  private static RpcWriter signInit(long session, int mechanism, byte[] parameter, long key) {
    return call(Call.SIGN_INIT).ulong(session).uint32(mechanism).bytes(parameter).ulong(key);
  }

  static RpcWriter signInit(int mechanism, byte[] parameter) {
    return signInit(SESSION, mechanism, parameter, PRIVATE_KEY);
  }

  static RpcWriter sign(String hex, int capacity) {
    return call(Call.SIGN).ulong(SESSION).array(HexFormat.of().parseHex(hex)).uint32(capacity);
  }

  private static byte[] pss(long hash, long mask, long salt) {
    return new RpcWriter().ulong(hash).ulong(mask).ulong(salt).toByteArray();
  }

  private RpcReader ok(RpcWriter request) throws ProtocolException {
    RpcReader response = new RpcReader(calls.answer(request.toByteArray()));
    assertThat(response.uint32()).as("not an error: %s", told).isNotZero();
    response.string();
    return response;
  }

  private void fails(ReturnValue expected, RpcWriter request) throws ProtocolException {
    assertThat(calls.answer(request.toByteArray()))
        .isEqualTo(RpcWriter.message(0, "u").ulong(expected.code).toByteArray());
  }

  private boolean isSignatureOfText(byte[] signature) throws Exception {
    Signature verifier = Signature.getInstance("SHA256withRSA");
    verifier.initVerify(ring.key.publicKey());
    verifier.update(TEXT);
    return verifier.verify(signature);
  }

  @BeforeEach
  void open() throws ProtocolException {
    fails(ReturnValue.CRYPTOKI_NOT_INITIALIZED, openSession());
    ok(initialize());
    assertThat(ok(openSession()).ulong()).isEqualTo(SESSION);
  }

  @Test
  void aLengthQueryMakesNoRequestAndKeepsTheOperation() throws Exception {
    ok(signInit(0x1, NO_PARAMETER));
    for (int capacity : new int[] {0, -1, 255}) {
      RpcReader length = ok(sign(SHA256_INFO + DIGEST, capacity));
      assertThat(length.oneByte()).isZero();
      assertThat(length.uint32()).isEqualTo(256);
    }
    assertThat(ring.asked).isEmpty();
    assertThat(isSignatureOfText(ok(sign(SHA256_INFO + DIGEST, 256)).array())).isTrue();
    assertThat(ring.asked).hasSize(1);
    fails(ReturnValue.OPERATION_NOT_INITIALIZED, sign(SHA256_INFO + DIGEST, 256));
  }

  @Test
  void signsNothingButAnExactDigestInfoOfSha2() throws Exception {
    for (String input :
        List.of(
            "",
            DIGEST,
            SHA256_INFO + DIGEST + "00",
            "00" + SHA256_INFO + DIGEST,
            SHA256_INFO + DIGEST.substring(2),
            // Well-formed, with a digest of 31 bytes.
            "3030300d06096086480165030402010500041f" + DIGEST.substring(2),
            // No NULL parameter; a long-form length; SHA-1.
            "302f300b06096086480165030402010420" + DIGEST,
            "308131300d060960864801650304020105000420" + DIGEST,
            "3021300906052b0e03021a05000414" + DIGEST.substring(24))) {
      ok(signInit(0x1, NO_PARAMETER));
      fails(ReturnValue.DATA_INVALID, sign(input, 256));
    }
    ok(signInit(0x1, NO_PARAMETER));
    fails(ReturnValue.DATA_LEN_RANGE, call(Call.SIGN_UPDATE).ulong(SESSION).array(new byte[84]));
    fails(ReturnValue.OPERATION_NOT_INITIALIZED, sign("", 256));
    assertThat(ring.asked).isEmpty();
    assertThat(told).hasSize(10);
  }

  @Test
  void signsInPartsAndEnclosesThem() throws Exception {
    ok(signInit(0x40, new byte[0]));
    fails(ReturnValue.OPERATION_ACTIVE, signInit(0x40, new byte[0]));
    for (byte part : TEXT) {
      ok(call(Call.SIGN_UPDATE).ulong(SESSION).array(new byte[] {part}));
    }
    assertThat(isSignatureOfText(ok(call(Call.SIGN_FINAL).ulong(SESSION).uint32(256)).array()))
        .isTrue();
    assertThat(ring.asked.get(0).content()).contains(Octets.of(TEXT));
  }

  @Test
  void pssNeedsTheParametersThatDevicesUse() throws Exception {
    for (byte[] wrong :
        List.of(pss(0x250, 2, 20), pss(0x250, 1, 32), pss(0x220, 1, 20), NO_PARAMETER)) {
      fails(ReturnValue.MECHANISM_PARAM_INVALID, signInit(0xd, wrong));
    }
    fails(ReturnValue.MECHANISM_PARAM_INVALID, signInit(0x45, pss(0x250, 2, 32)));
    ok(signInit(0xd, pss(0x260, 3, 48)));
    fails(ReturnValue.DATA_LEN_RANGE, sign(DIGEST, 256));
    ok(signInit(0xd, new RpcWriter().oneByte(1).bytes(pss(0x250, 2, 32)).toByteArray()));
    ok(sign(DIGEST, 256));
    assertThat(ring.asked)
        .extracting(message -> message.algorithm().label())
        .containsExactly("RSASSA-PSS-SHA256");
  }

  @Test
  void theRefusalOfAnotherSaltNamesWhatMkimageCanDo() throws Exception {
    fails(ReturnValue.MECHANISM_PARAM_INVALID, signInit(0xd, pss(0x250, 2, 222)));
    assertThat(told).singleElement().asString().contains("mkimage", "pkcs-1.5");
  }

  @Test
  void anEd25519KeySignsOnlyWholeMessagesWithoutContext() throws Exception {
    byte[] absent = {0};
    fails(ReturnValue.KEY_TYPE_INCONSISTENT, signInit(0x1057, absent));
    String point = "58" + "66".repeat(31);
    PublicKey key =
        KeyFactory.getInstance("Ed25519")
            .generatePublic(
                new X509EncodedKeySpec(
                    HexFormat.of().parseHex("302a300506032b6570032100" + point)));
    List<Message> asked = new ArrayList<>();
    Token token =
        new Token(
            new ToolSigner() {
              @Override
              public List<ToolKey> keys() {
                return List.of(new ToolKey("ed", key, List.of()));
              }

              @Override
              public Octets sign(ToolKey used, Message message) {
                asked.add(message);
                return Octets.of(new byte[64]);
              }
            });
    calls = new TokenCalls(token, told::add);
    open();
    assertThat(token.object(PUBLIC_KEY).orElseThrow().attributes().values())
        .map(Octets::hex)
        .contains("0420" + point);

    fails(ReturnValue.KEY_TYPE_INCONSISTENT, signInit(0x40, NO_PARAMETER));
    for (String variant : List.of("0101ffffffff", "01000000000161", "0100ffffffff")) {
      fails(
          ReturnValue.MECHANISM_PARAM_INVALID, signInit(0x1057, HexFormat.of().parseHex(variant)));
    }
    ok(signInit(0x1057, absent));
    fails(ReturnValue.DATA_LEN_RANGE, sign("00".repeat(Wire.MAX_CONTENT + 1), 64));
    for (RpcWriter init : List.of(signInit(0x1057, absent), signInit(0x8001001c, NO_PARAMETER))) {
      ok(init);
      assertThat(ok(sign("010203", 64)).array()).hasSize(64);
    }
    assertThat(asked)
        .hasSize(2)
        .allSatisfy(message -> {
          assertThat(message.algorithm().label()).isEqualTo("Ed25519");
          assertThat(message.content()).contains(Octets.of(TEXT));
        });
  }

  @Test
  void hasNeitherRawRsaNorSha1NorDecryption() throws Exception {
    fails(ReturnValue.MECHANISM_INVALID, signInit(0x3, NO_PARAMETER));
    fails(ReturnValue.MECHANISM_INVALID, signInit(0x6, NO_PARAMETER));
    fails(ReturnValue.KEY_HANDLE_INVALID, signInit(SESSION, 0x1, NO_PARAMETER, PUBLIC_KEY));
    fails(ReturnValue.FUNCTION_NOT_SUPPORTED, RpcWriter.message(33, "uMu"));
  }

  @Test
  void theOperatorHearsWhyTheRingDidNotSign() throws Exception {
    ring.refusing = true;
    ok(signInit(0x40, NO_PARAMETER));
    fails(ReturnValue.FUNCTION_FAILED, sign("00", 256));
    assertThat(told).containsExactly("not signed: request 12ab is refused");
  }

  @Test
  void findsByTemplateAndKeepsPrivateValuesBack() throws Exception {
    RpcWriter search = call(Call.FIND_OBJECTS_INIT).ulong(SESSION).uint32(1);
    ok(search.uint32(Attribute.CLASS.type).oneByte(1).uint32(8).ulong(2));
    assertThat(ok(call(Call.FIND_OBJECTS).ulong(SESSION).uint32(9)).bytes(13))
        .isEqualTo(new RpcWriter().ulongs(List.of(PUBLIC_KEY), 1).toByteArray());
    assertThat(attributeResult(0x123, 0)).isEqualTo(ReturnValue.ATTRIBUTE_SENSITIVE.code);
    assertThat(attributeResult(Attribute.MODULUS.type, 255))
        .isEqualTo(ReturnValue.BUFFER_TOO_SMALL.code);
  }

  /** Returns the result of asking for one attribute that is not delivered. */
  private long attributeResult(int type, int capacity) throws ProtocolException {
    RpcWriter request = call(Call.GET_ATTRIBUTE_VALUE).ulong(SESSION).ulong(PRIVATE_KEY);
    RpcReader response = ok(request.uint32(1).uint32(type).uint32(capacity));
    assertThat(response.bytes(9))
        .isEqualTo(new RpcWriter().uint32(1).uint32(type).oneByte(0).toByteArray());
    return response.ulong();
  }

  @Test
  void sessionsAndBufferedInputAreBounded() throws Exception {
    for (int open = 1; open < TokenCalls.MAX_SESSIONS; open++) {
      ok(openSession());
    }
    fails(ReturnValue.SESSION_COUNT, openSession());
    for (int session = 1; session <= TokenCalls.MAX_SESSIONS; session++) {
      ok(signInit(session, 0x40, NO_PARAMETER, PRIVATE_KEY));
    }
    byte[] large = new byte[Wire.MAX_CONTENT];
    for (int session = 1; session <= 32; session++) {
      ok(call(Call.SIGN_UPDATE).ulong(session).array(large));
    }
    // What cannot be enclosed is only hashed.
    ok(call(Call.SIGN_UPDATE).ulong(SESSION).array(large));
    fails(ReturnValue.DEVICE_MEMORY, call(Call.SIGN_UPDATE).ulong(33).array(TEXT));
    ok(call(Call.CLOSE_SESSION).ulong(SESSION));
    ok(call(Call.SIGN_UPDATE).ulong(34).array(large));
    fails(ReturnValue.DEVICE_MEMORY, call(Call.SIGN_UPDATE).ulong(35).array(TEXT));
  }

  @Test
  void aTruncatedOrPaddedSignCallIsMalformed() throws Exception {
    ok(signInit(0x1, NO_PARAMETER));
    byte[] whole = sign(SHA256_INFO + DIGEST, 256).toByteArray();
    for (int length = 0; length <= whole.length + 1; length++) {
      byte[] other = Arrays.copyOf(whole, length);
      if (length != whole.length) {
        assertThatThrownBy(() -> calls.answer(other)).isInstanceOf(ProtocolException.class);
      }
    }
    assertThat(ring.asked).isEmpty();
  }

  @Test
  void randomArgumentsAreAnsweredOrCalledMalformed() {
    Random random = new Random(7);
    int malformed = 0;
    for (int round = 0; round < 200; round++) {
      for (Call call :
          List.of(Call.GET_ATTRIBUTE_VALUE, Call.FIND_OBJECTS_INIT, Call.SIGN_INIT, Call.SIGN)) {
        byte[] tail = new byte[random.nextInt(40)];
        for (int i = 0; i < tail.length; i++) {
          tail[i] = (byte) (random.nextInt(4) == 0 ? random.nextInt(4) - 1 : 0);
        }
        try {
          assertThat(calls.answer(call(call).ulong(SESSION).bytes(tail).toByteArray()))
              .isNotEmpty();
        } catch (ProtocolException e) {
          malformed++;
        }
      }
    }
    assertThat(malformed).isPositive();
  }
}
