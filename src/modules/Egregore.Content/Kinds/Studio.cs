using System.Collections.Immutable;
using Egregore.Content.Learning;
using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content;

/// <summary>Answers the studio's requests about drafts, which involve no other player.</summary>
internal sealed class Studio(ContentCatalog catalog)
{
    private const int Attempts = 32;
    private const int CandidatesMax = 12;
    private const int ExamplesMin = 3;
    private const int ExamplesMax = 60;
    private const int StepsAtOnce = 300;

    private (ContentKind Kind, LearnedModel Model)? _learned;

    public ImmutableArray<KindInfo> ListKinds() =>
        [
            .. catalog.Kinds.Select(kind => new KindInfo
            {
                Name = kind.Kind,
                Form = kind.Form.ToArray(),
                CanGenerate = kind.CanGenerate,
                CanLearn = kind.Learn is not null,
                Themes = kind.Type == ThingType.Custom ? [] : ContentGenerator.Themes,
                PlayUrl = kind.PlayUrl,
            }),
        ];

    public Listed Describe(Creation valid)
    {
        var (bytes, kind) = (valid.ToArray(), catalog.KindOf(valid));
        return new Listed
        {
            Id = ContentId.Of(bytes).ToArray(),
            Creation = bytes,
            Kind = kind.Kind,
            Tags = ContentTags.Of(valid),
            Texts = [.. ContentTexts.Of(valid).Select(read => read.Text)],
            Preview = kind.Draw(valid.Thing),
            Original = valid.Original,
        };
    }

    public Answer Open(ReadOnlySpan<byte> bytes)
    {
        var answer = AnswerOf(catalog.Check(bytes, out var creation));
        return answer.Problems.IsEmpty
            ? answer with
            {
                Listed = [Describe(creation)],
                Fields = catalog.KindOf(creation).ToFields(creation.Thing).ToArray(),
            }
            : answer;
    }

    public Answer Edit(Edit edit)
    {
        var check = new ContentCheck();
        if (
            catalog.Find(edit.Kind) is not { } kind
            || FieldValue.TryRead(edit.Fields.Span, out var fields) != VerifyError.None
        )
        {
            check.Report("The draft is too large, or of a kind that this game does not have.");
            return AnswerOf(check);
        }

        FieldRules.Check(fields, kind.Form, check);
        if (check.Problems.Count > 0)
            return AnswerOf(check);
        var thing = kind.FromFields(fields!);
        if (thing.Value is Dialog dialog && Dialogs.SharedYarn.Parse(dialog.Yarn, out var file) is null)
        {
            // Before it is rewritten, so that a problem's line number is that of the draft.
            if (!check.Report(Dialogs.DialogRules.Play(file, catalog.Options), nameof(Dialog.Yarn)))
                return AnswerOf(check);
            thing = Thing.Dialog(dialog with { Yarn = file.Write() });
        }
        var theme = kind.Type == ThingType.Custom ? "" : edit.Theme;
        return Open(
            new Creation
            {
                Thing = thing,
                Theme = theme,
                Level = theme is "" ? (byte)1 : edit.Level,
                Seed = edit.Seed,
                Original = edit.Original,
            }.ToArray()
        );
    }

    /// <summary>Trains for a moment. After a finished training, it starts again from the current examples.</summary>
    public Answer Train(string name, IEnumerable<Creation> wellRated)
    {
        if (catalog.Find(name) is not { Learn: { } learn } kind)
            return new Answer { Text = "This kind cannot be learned." };
        if (_learned is not ({ } trained, { Percent: < 100 } model) || trained != kind)
        {
            var examples = wellRated.Where(one => kind.Holds(one.Thing)).Take(ExamplesMax).ToArray();
            if (examples.Length < ExamplesMin)
            {
                return new Answer
                {
                    Text = $"Give four or five stars to at least {ExamplesMin} {name}s in the library.",
                };
            }
            _learned = (kind, model = learn(examples));
        }

        model.Train(StepsAtOnce);
        return new Answer { Total = (uint)model.Percent };
    }

    /// <summary>
    /// Runs the kind's learned model, or else its generator, until the validator accepts the result. A game's generator
    /// takes no tags, so this picks the draft with the most wanted tags among a few valid ones.
    /// </summary>
    public Creation? Generate(ContentKind kind, Recipe recipe, out string? problem)
    {
        var seeds = new DeterministicRandom(recipe.Seed);
        var wanted = recipe.Wanted.Where(tag => kind.Type == ThingType.Custom && HasField(kind, tag)).ToArray();
        var valid = new List<Creation>();
        problem = null;
        for (var attempt = 0; attempt < Attempts && valid.Count < CandidatesMax; attempt++)
        {
            recipe = recipe with { Seed = seeds.NextUInt64() };
            var made =
                _learned is var (trained, model) && trained == kind
                    ? model.Make(recipe)
                    : new Creation
                    {
                        Thing = kind.Make(recipe),
                        Theme = recipe.Theme,
                        Level = 1,
                    };
            if (catalog.Check(made.ToArray(), out _).Problems is [var first, ..])
            {
                problem = $"The generator made {Attempts} invalid drafts. {first.Message}";
                continue;
            }
            valid.Add(made);
            if (Missing(made) == 0)
                break;
        }
        if (valid.Count > 0)
            problem = null;
        return valid.MinBy(Missing);

        int Missing(Creation draft) => wanted.Except(ContentTags.Of(draft)).Count();
    }

    private static bool HasField(ContentKind kind, string tag) =>
        kind.Form.Fields.Any(field => tag.StartsWith(field.Name + ":", StringComparison.OrdinalIgnoreCase));

    private static Answer AnswerOf(ContentCheck check) =>
        new()
        {
            Text = check.Problems.FirstOrDefault()?.Message ?? "",
            Problems = [.. check.Problems.Select(one => new Problem { Message = one.Message, Path = one.Path })],
            Budgets =
            [
                .. check.Budgets.Select(one => new Budget
                {
                    Label = one.Label,
                    Used = one.Used,
                    Max = one.Max,
                }),
            ],
        };
}
