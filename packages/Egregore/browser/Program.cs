// Nothing runs until the page calls an export of Egregore.Tab.
internal static class Program
{
    private static void Main() { }
}
