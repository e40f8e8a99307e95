package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Makes users and policies through MinIO's admin API, as {@code mc admin} does. */
public record MinioUsers(Minio minio) {
    private static final String API = "/minio/admin/v3/";
    private static final int SALT_BYTES = 32;
    private static final int NONCE_BYTES = 8;
    private static final byte PBKDF2_AND_AES = 2;
    private static final int ROUNDS = 8192;
    private static final byte LAST_FRAGMENT = (byte) 0x80;

    /** Returns a new user who has only the rights of this policy. Fails if MinIO rejects the policy. */
    public Identity with(String name, String policy) throws GeneralSecurityException {
        Identity user = new Identity(name, "secret-of-" + name);
        put("add-canned-policy", Map.of("name", name), policy.getBytes(StandardCharsets.UTF_8));
        put(
                "add-user",
                Map.of("accessKey", name),
                encrypted("{\"secretKey\": \"" + user.secretKey() + "\", \"status\": \"enabled\"}"));
        put(
                "set-user-or-group-policy",
                Map.of("policyName", name, "userOrGroup", name, "isGroup", "false"),
                new byte[0]);
        return user;
    }

    private void put(String request, Map<String, String> query, byte[] body) {
        HttpResponse<String> answer =
                new SignedRequests(minio.endpoint(), minio.owner()).send("PUT", API + request, query, Map.of(), body);
        assertThat(answer.statusCode())
                .as("%s %s: %s", request, query, answer.body())
                .isEqualTo(200);
    }

    /** The API wants secrets encrypted with the owner's. The format is that of madmin-go's EncryptData; salt and nonce are zeros here. */
    private byte[] encrypted(String text) throws GeneralSecurityException {
        byte[] salt = new byte[SALT_BYTES];
        byte[] key = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec(minio.owner().secretKey().toCharArray(), salt, ROUNDS, 256))
                .getEncoded();
        byte[] tag = fragment(key, 0, new byte[0], new byte[0]);
        byte[] associated =
                ByteBuffer.allocate(1 + tag.length).put(LAST_FRAGMENT).put(tag).array();
        byte[] content = fragment(key, 1, associated, text.getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.allocate(SALT_BYTES + 1 + NONCE_BYTES + content.length)
                .put(salt)
                .put(PBKDF2_AND_AES)
                .put(new byte[NONCE_BYTES])
                .put(content)
                .array();
    }

    private static byte[] fragment(byte[] key, int number, byte[] associated, byte[] plain)
            throws GeneralSecurityException {
        byte[] nonce = new byte[NONCE_BYTES + Integer.BYTES];
        nonce[NONCE_BYTES] = (byte) number;
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
        cipher.updateAAD(associated);
        return cipher.doFinal(plain);
    }
}
