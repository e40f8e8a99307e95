package io.tidemark.pipeline.base.config.declaration;

import java.util.Optional;

/** A path of names between slashes. A slash at its start or end is removed. */
public record MountPath() implements SettingType<String> {
    private static final int MOST = 200;

    @Override
    public Optional<String> parse(String text) {
        int start = text.startsWith("/") ? 1 : 0;
        int end = text.length() > start && text.endsWith("/") ? text.length() - 1 : text.length();
        String path = text.substring(start, end);
        boolean good = !path.isEmpty()
                && path.length() <= MOST
                && !("/" + path + "/").contains("//")
                && !("/" + path + "/").contains("/../")
                && !("/" + path + "/").contains("/./")
                && path.chars().allMatch(MountPath::isPlain);
        return good ? Optional.of(path) : Optional.empty();
    }

    private static boolean isPlain(int character) {
        return character >= 'a' && character <= 'z'
                || character >= 'A' && character <= 'Z'
                || character >= '0' && character <= '9'
                || "-_./".indexOf(character) >= 0;
    }

    @Override
    public String expected() {
        return "a path of a-z, A-Z, 0-9, -, _ and . between slashes";
    }
}
