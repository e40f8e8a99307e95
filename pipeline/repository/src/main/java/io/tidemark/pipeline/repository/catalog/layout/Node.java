package io.tidemark.pipeline.repository.catalog.layout;

import java.util.regex.Pattern;

/** The name of one data directory within its cluster: 1 to 63 characters of {@code [a-z0-9-]}. */
public record Node(String name) implements Comparable<Node> {
    private static final Pattern NODE = Pattern.compile("[a-z0-9-]{1,63}");

    public Node {
        if (!NODE.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "not a node name: '" + name + "', expected 1 to 63 of lower-case letters, digits and '-'");
        }
        // A part of an object name must begin with a letter or a digit.
        if (name.startsWith("-")) {
            throw new IllegalArgumentException("not a node name: '" + name + "' begins with '-'");
        }
    }

    @Override
    public int compareTo(Node other) {
        return name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return name;
    }
}
