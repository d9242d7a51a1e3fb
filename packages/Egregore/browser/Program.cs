// Nothing runs until the page calls an export of Egregore.Browser.
internal static class Program
{
    private static void Main() { }
}
