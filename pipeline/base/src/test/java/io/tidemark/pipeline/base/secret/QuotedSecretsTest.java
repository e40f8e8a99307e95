package io.tidemark.pipeline.base.secret;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QuotedSecretsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "AWS_SECRET_ACCESS_KEY=hush wal-g wal-push %p",
                "env X='a hush' Y=\"hush too\" Z=/hush wal-g wal-push %p",
                "export SSHPASS=hush; sshpass -e scp %p far:/wal",
                "sshpass -p hush scp %p far:/wal",
                "sshpass -p /hush scp %p far:/wal",
                "sshpass -phush scp %p far:/wal",
                "curl -u me:hush -T %p ftp://far/",
                "curl -T %p ftp://me:hush@far/%f",
                "curl -H 'Authorization: Bearer hush' -T %p 'https://far/%f?sig=hush'",
                "pgbackrest --repo1-cipher-pass=hush --repo1-s3-key-secret /hush archive-push %p",
                "openssl enc -k hush -pass pass:hush -in %p",
                "echo hush | gpg --passphrase-fd 0 -c %p",
                "gpg --passphrase-fd 0 -c %p <<< hush",
                "upload aHVzaAhush= %p",
                "$UPLOAD hush %p",
                "upload $(hostname) hush %p",
                "upload %p /backup/tidemark hush",
                "pg_tde_archive_decrypt %f %p \"KEY=hush wal-g wal-push %%p\"",
                "sh -c 'TOKEN=hush upload %p'",
                "upload 'hush and no end %p",
                "/usr/bin/tidemark archive-push %p && upload hush %p",
                "KEY=hush /usr/bin/tidemark archive-push --set 'cluster.a.connection=password=hush' %p",
                "tidemark tde archive-decrypt %f %p 'upload -u me:hush %%p'"
            })
    void secretInACommand_isHidden_alsoInTheServersLog(String command) {
        assertThat(QuotedSecrets.inCommand(command)).doesNotContain("hush").contains("…");
        assertThat(QuotedSecrets.inSetting("Archive_Command", command)).doesNotContain("hush");
        assertThat(QuotedSecrets.inText("DETAIL:  The failed archive command was: " + command))
                .doesNotContain("hush");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "test ! -f /archive/%f && cp %p /archive/%f 2>&1",
                "pgbackrest --stanza=main archive-push %p",
                "/usr/bin/tidemark archive-push --config '/etc/my files/tidemark.yaml' --cluster main %p",
                "tidemark archive-get --set repository.a.s3.secret-key=file:/etc/secret %f \"%p\" %r"
            })
    void commandWithoutValuesOfOtherPrograms_staysAsItIs(String command) {
        assertThat(QuotedSecrets.inCommand(command)).isEqualTo(command);
    }

    @Test
    void otherSetting_isHiddenOnlyIfItSeemsToHaveASecret() {
        assertThat(QuotedSecrets.inSetting("primary_conninfo", "host=a password = 'hush'"))
                .isEqualTo("…");
        assertThat(QuotedSecrets.inSetting("primary_conninfo", "postgresql://me:hush@a/"))
                .isEqualTo("…");
        assertThat(QuotedSecrets.inSetting("primary_conninfo", "postgresql://me@a/?passfile=/b"))
                .contains("me@a");
    }
}
