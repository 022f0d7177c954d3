/** What an ensemble needs beyond settings, such as keys or host names. An empty one is the plain ensemble. */
export interface Deployment {}
