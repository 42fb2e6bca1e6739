package io.countersign.publisher.internal;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.ScratchFile;
import io.countersign.deploy.web.internal.WebRoute;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.ocsp.CertificateID;
import org.bouncycastle.cert.ocsp.OCSPReqBuilder;
import org.bouncycastle.cert.ocsp.OCSPResp;
import org.bouncycastle.operator.bc.BcDigestCalculatorProvider;

/** Fuzzes OCSP queries. */
public final class OcspParts {
  private OcspParts() {}

  public static Entry query(X509Certificate issuer) throws Exception {
    CertificateID id =
        new CertificateID(
            new BcDigestCalculatorProvider().get(CertificateID.HASH_SHA1),
            new X509CertificateHolder(issuer.getEncoded()),
            BigInteger.TWO);
    PreparedResponses none =
        new PreparedResponses(ScratchFile.folder("ocsp"), InstantSource.system());
    WebRoute.Call call =
        new WebRoute.Call(
            "",
            InetAddress.getLoopbackAddress(),
            name -> Optional.empty(),
            () -> new byte[0],
            Map.of(),
            List.of());
    return Part.of(
            Form.OCTETS,
            input ->
                Part.accepted(
                    new OCSPResp(
                                none.answer(call, input, serial -> false, serial -> false)
                                    .body()
                                    .toByteArray())
                            .getStatus()
                        == OCSPResp.UNAUTHORIZED),
            new OCSPReqBuilder().addRequest(id).build().getEncoded())
        .refusing();
  }
}
