using System.CommandLine;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore content</c>: things that players make.</summary>
internal sealed class ContentCommand : Command
{
    public ContentCommand()
        : base("content", "Try content generators and validators")
    {
        Add(new ContentTryCommand());
    }
}
