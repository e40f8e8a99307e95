package io.tidemark.pipeline.instant.pages;

/**
 * Neighbouring pages of one file.
 *
 * @param file its place in the filling's list
 * @param end the page after the last one
 */
record PageRange(int file, int first, int end) {
    int count() {
        return end - first;
    }
}
