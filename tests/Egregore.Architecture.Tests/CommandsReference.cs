using System.CommandLine;
using System.Globalization;
using System.Text;
using Egregore.Cli;
using Egregore.Cli.Commands;
using Egregore.Server;

namespace Egregore.Architecture.Tests;

/// <summary>Prints docs/reference/commands.md from the tree of commands.</summary>
internal static class CommandsReference
{
    private const string Introduction = """
        # Commands

        In a game's project folder, run a command with `dotnet run -- COMMAND`, and in a published folder with
        `dotnet egregore.dll COMMAND`. Both find the game by themselves, and serve it if there is no command. With
        the tool `Egregore.Cli`, write `egregore COMMAND`, and in a clone of the engine `./egregore COMMAND`. A clone
        also has the commands for the engine's developers, which `./egregore --help` lists. Every command takes
        `--help`.

        The flags of `serve` are short forms for [options](options.md), which have their defaults and ranges there.

        """;

    public static string Print(ServerModule[] modules)
    {
        var text = new StringBuilder(Introduction);
        Append(text, new ServeCommand([]), "", "");
        foreach (var module in modules.Where(module => module.Flags.Any()))
        {
            text.Append($"\nWith the {module.Name} module:\n");
            var names = module.Flags.Select(flag => flag.Name).ToHashSet();
            Table(text, [.. new ServeCommand([module]).Options.Where(one => names.Contains(one.Name)).Select(Row)]);
        }

        foreach (var command in EgregoreCli.BuiltInCommands())
            Append(text, command, "", "");
        foreach (var module in modules)
        {
            foreach (var command in module.Commands)
                Append(text, command, "", $" It needs the {module.Name} module.");
        }

        return text.ToString();
    }

    private static void Append(StringBuilder text, Command command, string parent, string note)
    {
        if (command.Hidden)
            return;
        var name = parent + command.Name;
        if (command.Action is not null)
        {
            var arguments = command.Arguments.Select(one =>
                one.Arity.MinimumNumberOfValues == 0 ? $" [{Name(one)}]" : $" {Name(one)}"
            );
            text.Append($"\n## {name}\n\n{Wrap(Escape(command.Description!.TrimEnd('.')) + "." + note)}\n\n");
            var flags = command.Options.Count > 0 ? " [FLAGS]" : "";
            text.Append($"```text\negregore {name}{string.Concat(arguments)}{flags}\n```\n");
            Table(text, [.. command.Arguments.Select(Row), .. command.Options.Where(one => !one.Hidden).Select(Row)]);
        }

        foreach (var subcommand in command.Subcommands)
            Append(text, subcommand, name + " ", note);
    }

    private static void Table(StringBuilder text, string[] rows)
    {
        if (rows.Length > 0)
            text.Append("\n| Argument or flag | Description |\n|---|---|\n").AppendJoin("", rows);
    }

    private static string Row(Argument argument) =>
        Row($"`{Name(argument)}`", argument, argument.HasDefaultValue ? argument.GetDefaultValue() : null);

    private static string Row(Option option)
    {
        var type = Nullable.GetUnderlyingType(option.ValueType) ?? option.ValueType;
        var value =
            type == typeof(bool) ? ""
            : type.IsEnum ? " " + string.Join("\\|", Enum.GetNames(type)).ToLowerInvariant()
            : " " + (option.HelpName ?? "VALUE");
        var names = string.Join(
            ", ",
            option.Aliases.Order(StringComparer.Ordinal).Prepend(option.Name).Select(name => $"`{name}{value}`")
        );
        return Row(
            names + (option.Required ? " (required)" : ""),
            option,
            option.HasDefaultValue ? option.GetDefaultValue() : null
        );
    }

    // Some descriptions state their own default, because it depends on the machine or needs an explanation.
    private static string Row(string names, Symbol symbol, object? usual)
    {
        var description = Escape(
            symbol.Description ?? throw new InvalidOperationException($"{names} has no description")
        );
        var shown = string.Create(
            CultureInfo.InvariantCulture,
            $"{(usual is Enum ? $"{usual}".ToLowerInvariant() : usual)}"
        );
        return usual is null or false or "" || description.Contains("default", StringComparison.Ordinal)
            ? $"| {names} | {description} |\n"
            : $"| {names} | {description} [default: `{shown}`] |\n";
    }

    private static string Name(Argument argument) => argument.Name.ToUpperInvariant();

    private static string Escape(string text) => text.Replace("|", "\\|").Replace("<", "&lt;");

    private static string Wrap(string text) =>
        text.Length > 120 && text.LastIndexOf(' ', 120) is var at ? $"{text[..at]}\n{Wrap(text[(at + 1)..])}" : text;
}
