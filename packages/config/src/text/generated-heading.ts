/**
 * The first line of a zoo.cfg that the image has made from a container's variables. The next container makes the file
 * again, so what a server writes into it does not last.
 */
export const GENERATED_HEADING = "# Made from the container's variables.\n";
